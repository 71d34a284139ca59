// SPDX-License-Identifier: GPL-2.0-or-later
//
// The two functions of Snappy that the plugin calls. In an anonymous namespace, the compiler drops the rest of the
// library, and with it every reference to a C++ runtime.
#include <algorithm>
#include <array>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <limits>
#include <memory>
#include <string>
#include <utility>
#include <vector>
#ifdef __SSE2__
#include <immintrin.h>
#endif
#include "snappy-c.h"

namespace {
#include "snappy-sinksource.cc"
#include "snappy.cc"
}

snappy_status snappy_uncompressed_length(const char *data, size_t size, size_t *result)
{
    return snappy::GetUncompressedLength(data, size, result) ? SNAPPY_OK : SNAPPY_INVALID_INPUT;
}

snappy_status snappy_uncompress(const char *data, size_t size, char *output, size_t *room)
{
    size_t length;

    if (!snappy::GetUncompressedLength(data, size, &length))
        return SNAPPY_INVALID_INPUT;
    if (*room < length)
        return SNAPPY_BUFFER_TOO_SMALL;
    if (!snappy::RawUncompress(data, size, output))
        return SNAPPY_INVALID_INPUT;
    *room = length;
    return SNAPPY_OK;
}

// Virtual destructors refer to it, but nothing is on the heap. It must stay hidden, or it replaces Qt's on macOS.
void operator delete(void *) noexcept
{
    abort();
}
