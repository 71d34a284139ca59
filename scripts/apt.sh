# shellcheck shell=bash
# Sourced by the scripts that change the packages of this system.

# Runs apt-get as root, and waits while another program holds one of its locks, as unattended upgrades do after a boot.
# apt's own DPkg::Lock::Timeout covers neither the package lists nor the download folder.
apt_get()
{
    local command=(env LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get -qq "$@") errors status lock announced=

    [[ $EUID == 0 ]] || command=(sudo "${command[@]}")
    while true; do
        status=0
        errors=$("${command[@]}" 2>&1 >/dev/null) || status=$?
        ((status)) || break
        lock=$(grep -m 1 -E 'Could not get lock|locked by another process' <<<"$errors") || break
        [[ $lock == "$announced" ]] || printf 'Waiting for another package manager to finish: %s\n' "${lock#E: }" >&2
        announced=$lock
        sleep 2
    done
    [[ ! $errors ]] || printf '%s\n' "$errors" >&2
    return "$status"
}
