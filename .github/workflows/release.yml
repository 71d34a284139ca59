name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

jobs:
  packages:
    uses: ./.github/workflows/packages.yml

  attach:
    needs: packages
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          merge-multiple: true
      # A release that does not exist yet becomes a draft, for a maintainer to describe and publish.
      - name: Attach the packages to the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          packages=(*)
          sha256sum -- "${packages[@]}" >SHA256SUMS
          gh release view "$GITHUB_REF_NAME" >/dev/null ||
            gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Kafkashark ${GITHUB_REF_NAME#v}" --notes ''
          gh release upload --clobber "$GITHUB_REF_NAME" "${packages[@]}" SHA256SUMS
