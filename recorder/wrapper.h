/* wrapper.h
 * Replaces a function of the C library
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDER_WRAPPER_H
#define KAFKA_RECORDER_WRAPPER_H

#include <dlfcn.h>

/*
 * Begins the function that the program gets for `name`, and declares NEXT(name), which it would get otherwise. That is
 * looked up at the start, because dlsym() is not safe in a signal handler and resets dlerror().
 */
#define WRAPPER(type, name, parameters)                                                \
    __attribute__((visibility("default"))) type wrap_##name parameters __asm__(#name); \
    static typeof(wrap_##name) *next_##name;                                           \
    __attribute__((constructor)) static void find_##name(void)                         \
    {                                                                                  \
        if (!next_##name)                                                              \
            next_##name = dlsym(RTLD_NEXT, #name);                                     \
    }                                                                                  \
    type wrap_##name parameters
#define NEXT(name) (next_##name ? next_##name : (find_##name(), next_##name))

#endif
