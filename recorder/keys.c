/* keys.c
 * Turns on the key log of each OpenSSL in the program
 *
 * CRYPTO_get_ex_new_index() announces every new SSL_CTX, which then gets a key log callback. No function of OpenSSL is
 * replaced, so several copies of it in one process do not get mixed up.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "files.h"
#include "programs.h"
#include "symbols.h"

#define INDEX_OF_CONTEXTS 1 /* CRYPTO_EX_INDEX_SSL_CTX */

enum {
    SET_CALLBACK,
    NEW_INDEX,
    FREE_INDEX, /* is never called. BoringSSL lacks it, and has other parameters for NEW_INDEX */
    FUNCTION_COUNT
};

static const char *const names[FUNCTION_COUNT] = { "SSL_CTX_set_keylog_callback", "CRYPTO_get_ex_new_index",
                                                   "CRYPTO_free_ex_index" };

typedef void key_logger(const void *connection, const char *line);
typedef void callback_setter(void *context, key_logger *logger);
typedef void context_hook(void *context, void *data, void *all_data, int index, long number, void *argument);
typedef int index_maker(int kind, long number, void *argument, context_hook *on_new, void *on_copy, void *on_free);

typedef struct {
    const struct link_map *object;
    void *found[FUNCTION_COUNT];
} search;

static void
log_key(const void *connection __attribute__((unused)), const char *line)
{
    kafka_append_key(line);
}

static void
on_new_context(void *context, void *data __attribute__((unused)), void *all_data __attribute__((unused)),
               int index __attribute__((unused)), long number __attribute__((unused)), void *set_callback)
{
    ((callback_setter *)set_callback)(context, log_key);
}

static bool
has_all(const search *state)
{
    return state->found[SET_CALLBACK] && state->found[NEW_INDEX] && state->found[FREE_INDEX];
}

/* The wheels of confluent-kafka contain an OpenSSL, and do not export it. */
static int
search_file(struct dl_phdr_info *loaded, size_t struct_size __attribute__((unused)), void *data)
{
    search *state = data;

    if (loaded->dlpi_name != state->object->l_name)
        return 0;

    long fd = syscall(SYS_openat, AT_FDCWD, *loaded->dlpi_name ? loaded->dlpi_name : "/proc/self/exe",
                      O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return 1;

    long size = syscall(SYS_lseek, fd, 0L, SEEK_END);
    void *file = size > 0 ? mmap(NULL, (size_t)size, PROT_READ, MAP_PRIVATE, (int)fd, 0) : MAP_FAILED;
    syscall(SYS_close, fd);
    if (file != MAP_FAILED) {
        kafka_find_functions(file, (size_t)size, loaded, names, FUNCTION_COUNT, state->found);
        munmap(file, (size_t)size);
    }
    return 1;
}

/* The handle stays open if it has the functions, so that they are never unloaded. */
static void
search_exports(search *state)
{
    void *handle = dlopen(*state->object->l_name ? state->object->l_name : NULL, RTLD_LAZY | RTLD_NOLOAD);

    for (int i = 0; handle && i < FUNCTION_COUNT; i++)
        state->found[i] = dlsym(handle, names[i]);
    if (handle && !has_all(state))
        dlclose(handle);
    dlerror();
}

static bool
may_have_openssl(const char *path)
{
    const char *name = basename(path);

    return !*name || strstr(name, "ssl") || strstr(name, "kafka") || strstr(name, "libpython") ||
           strstr(name, "libnode");
}

/*
 * The start-up code of each program and library calls this hook of the profiler, if any library defines it. Wrapping
 * dlopen() instead would change where that searches.
 */
__attribute__((visibility("default"))) void on_load(void) __asm__("__gmon_start__");

void
on_load(void)
{
    int saved = errno;
    search state = { 0 };
    Dl_info info;

    if (kafka_is_recording() && dladdr1(__builtin_return_address(0), &info, (void **)&state.object, RTLD_DL_LINKMAP))
        kafka_note_library(state.object->l_name);
    if (state.object && may_have_openssl(state.object->l_name)) {
        dl_iterate_phdr(search_file, &state);
        if (!has_all(&state))
            search_exports(&state);
        if (has_all(&state))
            ((index_maker *)state.found[NEW_INDEX])(INDEX_OF_CONTEXTS, 0, state.found[SET_CALLBACK], on_new_context,
                                                    NULL, NULL);
    }
    errno = saved;
}
