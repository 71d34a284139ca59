/* java.c
 * Gives the agent that logs TLS keys to each JVM that can load it
 *
 * A JVM does not start if it cannot load an agent. So the option is not in the environment, which every JVM would
 * inherit, but is added when a suitable one asks for JAVA_TOOL_OPTIONS.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "files.h"
#include "wrapper.h"

/* A system class loader may not accept the agent's jar, and a JVM that archives its classes refuses any agent. */
static const char *const conflicts[] = {
    "-Djava.system.class.loader", "-Xshare:dump",
    "-XX:ArchiveClassesAtExit",   "-XX:+AutoCreateSharedArchive",
    "-XX:+RecordDynamicDumpInfo", "-XX:AOTMode=record",
    "-XX:AOTMode=create",         "-XX:AOTMode=on",
    "-XX:AOTCacheOutput",         NULL,
};

static bool
has_conflict(const char *options)
{
    for (const char *const *option = conflicts; options && *option; option++) {
        if (strstr(options, *option)) {
            kafka_append_note(KAFKA_JVM_HAS_OPTION, *option, "", "");
            return true;
        }
    }
    return false;
}

/* Returns whether any of the NUL-separated parts of a regular file matches. */
static bool
search_file(const char *path, bool (*matches)(const char *part))
{
    struct stat status;
    FILE *file = stat(path, &status) == 0 && S_ISREG(status.st_mode) ? fopen(path, "re") : NULL;
    char *part = NULL;
    size_t room = 0;
    bool is_found = false;

    if (!file)
        return false;
    while (!is_found && getdelim(&part, &room, '\0', file) > 0)
        is_found = matches(part);
    free(part);
    fclose(file);
    return is_found;
}

static bool
argument_has_conflict(const char *argument)
{
    return *argument == '@' ? search_file(argument + 1, has_conflict) : has_conflict(argument);
}

/* The library of the module java.instrument lies one folder above that of the JVM. */
static bool
has_module(const char *caller)
{
    char library[PATH_MAX], path[PATH_MAX + NAME_MAX];

    if (!realpath(caller, library))
        return false;

    const char *name = basename(library);
    snprintf(path, sizeof path, "%.*s../libinstrument.so", (int)(name - library), library);
    if (access(path, R_OK) == 0)
        return true;
    if (strcmp(name, "libjvm.so") == 0)
        kafka_append_note(KAFKA_JVM_LACKS_MODULE, library, "", "");
    return false;
}

static bool
options_allow_agent(void)
{
    const char *force = secure_getenv("KAFKASHARK_FORCE_JAVA_AGENT");

    if (force && *force)
        return true;
    return !has_conflict(secure_getenv("JAVA_TOOL_OPTIONS")) && !has_conflict(secure_getenv("JDK_JAVA_OPTIONS")) &&
           !has_conflict(secure_getenv("_JAVA_OPTIONS")) && !search_file("/proc/self/cmdline", argument_has_conflict);
}

/* The user's options come last, and so override ours. */
WRAPPER(char *, getenv, (const char *name))
{
    static char *extended;
    char *value = NEXT(getenv)(name);

    if (strcmp(name, "JAVA_TOOL_OPTIONS") != 0)
        return value;

    int saved = errno;
    const char *agent = secure_getenv("KAFKASHARK_JAVA_OPTION");
    Dl_info caller;

    if (agent && kafka_is_recording() && dladdr(__builtin_return_address(0), &caller) && has_module(caller.dli_fname) &&
        options_allow_agent() && asprintf(&extended, "%s %s", agent, value ? value : "") > 0)
        value = extended;
    errno = saved;
    return value;
}
