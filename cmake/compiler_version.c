/* compiler_version.c
 * Compiles only with a compiler that can build Kafkashark. CMake, scripts/toolchain and pip's build hook all ask it.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#if __clang__ ? __clang_major__ < 22 : __GNUC__ < 16
#error "Kafkashark requires GCC 16 or Clang 22"
#endif

int
main(void)
{
    return 0;
}
