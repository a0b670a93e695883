/*
 * The program around the scripts: QuickJS, and the system calls that they need. Everything else is in the
 * scripts; `system.ts` has the types of what they get from here.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <quickjs.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "scripts.h"

#define FUNCTION(name) static JSValue name(JSContext *ctx, JSValueConst self, int argc, JSValueConst *argv)
#define LENGTH(array) (sizeof(array) / sizeof((array)[0]))

static char **words;
static double began;
/* What was blocked, and ignored, when the program started: whatever it starts shall find that again. */
static sigset_t blocked;
static void (*on_pipe)(int);
static volatile sig_atomic_t arrived;

/* An error as Node.js makes it: what was tried, and the name of errno as its `code`. */
static JSValue failed(JSContext *ctx, const char *call, int number) {
  const char *code = strerrorname_np(number);
  char text[64];
  snprintf(text, sizeof text, "%s %s", call, code == NULL ? "UNKNOWN" : code);
  JSValue error = JS_NewError(ctx);
  int flags = JS_PROP_WRITABLE | JS_PROP_CONFIGURABLE;
  JS_DefinePropertyValueStr(ctx, error, "message", JS_NewString(ctx, text), flags);
  JS_DefinePropertyValueStr(ctx, error, "code", JS_NewString(ctx, code == NULL ? "UNKNOWN" : code), flags);
  return JS_Throw(ctx, error);
}

static int number_of(JSContext *ctx, JSValueConst value) {
  int32_t number = -1;
  JS_ToInt32(ctx, &number, value);
  return number;
}

/* The bytes of a typed array; NULL, with an exception, if it is none. */
static uint8_t *bytes_of(JSContext *ctx, JSValueConst array, size_t *length) {
  size_t offset, size;
  JSValue buffer = JS_GetTypedArrayBuffer(ctx, array, &offset, length, NULL);
  if (JS_IsException(buffer)) return NULL;
  uint8_t *bytes = JS_GetArrayBuffer(ctx, &size, buffer);
  JS_FreeValue(ctx, buffer);
  return bytes == NULL ? NULL : bytes + offset;
}

FUNCTION(system_chunk) {
  const char *name = JS_ToCString(ctx, argv[0]);
  const struct script *script = scripts;
  while (script->name != NULL && strcmp(script->name, name) != 0) script++;
  JS_FreeCString(ctx, name);
  if (script->name == NULL) return JS_ThrowReferenceError(ctx, "there is no such script");
  JSValue code = JS_ReadObject(ctx, script->bytes, *script->length, JS_READ_OBJ_BYTECODE);
  return JS_IsException(code) ? code : JS_EvalFunction(ctx, code);
}

FUNCTION(system_encode) {
  size_t length;
  const char *text = JS_ToCStringLen(ctx, &length, argv[0]);
  if (text == NULL) return JS_EXCEPTION;
  JSValue buffer = JS_NewArrayBufferCopy(ctx, (const uint8_t *)text, length);
  JS_FreeCString(ctx, text);
  return buffer;
}

FUNCTION(system_decode) {
  size_t length;
  const uint8_t *bytes = bytes_of(ctx, argv[0], &length);
  return bytes == NULL ? JS_EXCEPTION : JS_NewStringLen(ctx, (const char *)bytes, length);
}

FUNCTION(system_is_ascii) {
  size_t length;
  const uint8_t *bytes = bytes_of(ctx, argv[0], &length);
  if (bytes == NULL) return JS_EXCEPTION;
  uint8_t all = 0;
  for (size_t i = 0; i < length; i++) all |= bytes[i];
  return JS_NewBool(ctx, all < 0x80);
}

static JSValue connected(JSContext *ctx, int family, const struct sockaddr *address, socklen_t length) {
  int descriptor = socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  int yes = 1;
  /* A request is answered before the next is sent: to wait for more would only cost time. */
  if (family != AF_UNIX) setsockopt(descriptor, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  if (descriptor >= 0 && (connect(descriptor, address, length) == 0 || errno == EINPROGRESS))
    return JS_NewInt32(ctx, descriptor);
  int number = errno;
  if (descriptor >= 0) close(descriptor);
  return failed(ctx, "connect", number);
}

FUNCTION(system_connect_unix) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  size_t length;
  const char *path = JS_ToCStringLen(ctx, &length, argv[0]);
  if (path == NULL) return JS_EXCEPTION;
  int fits = length < sizeof address.sun_path;
  if (fits) memcpy(address.sun_path, path, length);
  JS_FreeCString(ctx, path);
  if (!fits) return failed(ctx, "connect", ENAMETOOLONG);
  return connected(ctx, AF_UNIX, (struct sockaddr *)&address, sizeof address);
}

/* Returns null for what is no address but a name. */
FUNCTION(system_connect_tcp) {
  struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = htons(number_of(ctx, argv[1]))};
  struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = v4.sin_port};
  const char *host = JS_ToCString(ctx, argv[0]);
  if (host == NULL) return JS_EXCEPTION;
  int is_v4 = inet_pton(AF_INET, host, &v4.sin_addr) == 1;
  int is_v6 = !is_v4 && inet_pton(AF_INET6, host, &v6.sin6_addr) == 1;
  JS_FreeCString(ctx, host);
  if (is_v4) return connected(ctx, AF_INET, (struct sockaddr *)&v4, sizeof v4);
  if (is_v6) return connected(ctx, AF_INET6, (struct sockaddr *)&v6, sizeof v6);
  return JS_NULL;
}

/* Throws why a connection, of which poll has told something, did not come about. */
FUNCTION(system_finish_connect) {
  int number = 0;
  socklen_t length = sizeof number;
  if (getsockopt(number_of(ctx, argv[0]), SOL_SOCKET, SO_ERROR, &number, &length) < 0) number = errno;
  return number == 0 ? JS_UNDEFINED : failed(ctx, "connect", number);
}

FUNCTION(system_read) {
  size_t length;
  uint8_t *bytes = bytes_of(ctx, argv[1], &length);
  if (bytes == NULL) return JS_EXCEPTION;
  ssize_t count = read(number_of(ctx, argv[0]), bytes, length);
  return count < 0 ? failed(ctx, "read", errno) : JS_NewInt64(ctx, count);
}

FUNCTION(system_write) {
  size_t length;
  const uint8_t *bytes = bytes_of(ctx, argv[1], &length);
  if (bytes == NULL) return JS_EXCEPTION;
  ssize_t count = write(number_of(ctx, argv[0]), bytes, length);
  return count < 0 ? failed(ctx, "write", errno) : JS_NewInt64(ctx, count);
}

FUNCTION(system_close) {
  close(number_of(ctx, argv[0]));
  return JS_UNDEFINED;
}

/* The array is one of struct pollfd. Signals that are handled arrive here, and nowhere else. */
FUNCTION(system_poll) {
  size_t length;
  uint8_t *entries = bytes_of(ctx, argv[0], &length);
  if (entries == NULL) return JS_EXCEPTION;
  double milliseconds = -1;
  JS_ToFloat64(ctx, &milliseconds, argv[1]);
  struct timespec time = {(time_t)(milliseconds / 1e3), 0};
  time.tv_nsec = (long)((milliseconds - time.tv_sec * 1e3) * 1e6);
  int count = ppoll((struct pollfd *)entries, length / sizeof(struct pollfd), milliseconds < 0 ? NULL : &time, &blocked);
  if (count < 0 && errno != EINTR) return failed(ctx, "poll", errno);
  int signals = arrived;
  arrived = 0;
  return JS_NewInt32(ctx, signals);
}

static void note(int number) { arrived |= 1 << number; }

/* Whether a signal is handled; if not, it does what it does to any program. */
FUNCTION(system_handle) {
  int number = number_of(ctx, argv[0]);
  int is_handled = JS_ToBool(ctx, argv[1]);
  sigset_t one;
  sigemptyset(&one);
  sigaddset(&one, number);
  if (is_handled) sigprocmask(SIG_BLOCK, &one, NULL);
  signal(number, is_handled ? note : SIG_DFL);
  if (!is_handled) sigprocmask(SIG_UNBLOCK, &one, NULL);
  return JS_UNDEFINED;
}

FUNCTION(system_kill) {
  int result = kill(number_of(ctx, argv[0]), number_of(ctx, argv[1]));
  return result < 0 ? failed(ctx, "kill", errno) : JS_UNDEFINED;
}

/* Milliseconds of the clock that only goes forward. */
static double milliseconds(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1e3 + time.tv_nsec / 1e6;
}

FUNCTION(system_clock) { return JS_NewFloat64(ctx, milliseconds()); }

/* From 0 to 1. That of QuickJS begins with the time, and two programs may start in the same microsecond. */
FUNCTION(system_random) {
  uint64_t bits = 0;
  if (getrandom(&bits, sizeof bits, 0) != sizeof bits) return failed(ctx, "getrandom", errno);
  return JS_NewFloat64(ctx, (bits >> 11) * 0x1p-53);
}

/* The numbers of the device that a descriptor leads to; null if it is none for characters. */
FUNCTION(system_device) {
  struct stat status;
  if (fstat(number_of(ctx, argv[0]), &status) < 0) return failed(ctx, "fstat", errno);
  return S_ISCHR(status.st_mode) ? JS_NewInt64(ctx, status.st_rdev) : JS_NULL;
}

FUNCTION(system_is_terminal) { return JS_NewBool(ctx, isatty(number_of(ctx, argv[0]))); }

FUNCTION(system_directory) {
  char path[PATH_MAX];
  return getcwd(path, sizeof path) == NULL ? failed(ctx, "getcwd", errno) : JS_NewString(ctx, path);
}

FUNCTION(system_exit) { _exit(number_of(ctx, argv[0])); }

/* Leaves a connection to the next program, with what was said on it, by a variable that take-over.ts reads. */
static void leave_connection(JSContext *ctx, JSValueConst *argv) {
  size_t length;
  const uint8_t *bytes = bytes_of(ctx, argv[2], &length);
  int connection = number_of(ctx, argv[1]);
  int conversation = memfd_create("conversation", 0);
  if (bytes == NULL || write(conversation, bytes, length) != (ssize_t)length) return;
  lseek(conversation, 0, SEEK_SET);
  fcntl(connection, F_SETFD, 0);
  char *text;
  const char *version = JS_ToCString(ctx, argv[0]), *address = JS_ToCString(ctx, argv[3]);
  if (asprintf(&text, "%s %d %d %s", version, connection, conversation, address) > 0)
    setenv("OVN_IC_TOOLS_HANDED_OVER", text, 1);
}

/* Goes on as the program `ovn-ic` that lies beside this one, with the same words. Does not return. */
FUNCTION(system_hand_over) {
  char path[PATH_MAX + sizeof "ovn-ic"] = "";
  ssize_t length = readlink("/proc/self/exe", path, PATH_MAX);
  while (length > 0 && path[length - 1] != '/') length--;
  strcpy(path + (length < 0 ? 0 : length), "ovn-ic");
  char spent[32];
  snprintf(spent, sizeof spent, "%.3f", milliseconds() - began);
  setenv("OVN_IC_TOOLS_SPENT", spent, 1);
  if (argc == 4) leave_connection(ctx, argv);
  sigprocmask(SIG_SETMASK, &blocked, NULL);
  signal(SIGPIPE, on_pipe);
  execv(path, words);
  fprintf(stderr, "%s: this needs the program %s: %s\n", basename(words[0]), path, strerror(errno));
  _exit(1);
}

static const JSCFunctionListEntry functions[] = {
    JS_CFUNC_DEF("chunk", 1, system_chunk),
    JS_CFUNC_DEF("encode", 1, system_encode),
    JS_CFUNC_DEF("decode", 1, system_decode),
    JS_CFUNC_DEF("isAscii", 1, system_is_ascii),
    JS_CFUNC_DEF("connectUnix", 1, system_connect_unix),
    JS_CFUNC_DEF("connectTcp", 2, system_connect_tcp),
    JS_CFUNC_DEF("finishConnect", 1, system_finish_connect),
    JS_CFUNC_DEF("read", 2, system_read),
    JS_CFUNC_DEF("write", 2, system_write),
    JS_CFUNC_DEF("close", 1, system_close),
    JS_CFUNC_DEF("poll", 2, system_poll),
    JS_CFUNC_DEF("handle", 2, system_handle),
    JS_CFUNC_DEF("kill", 2, system_kill),
    JS_CFUNC_DEF("clock", 0, system_clock),
    JS_CFUNC_DEF("random", 0, system_random),
    JS_CFUNC_DEF("device", 1, system_device),
    JS_CFUNC_DEF("isTerminal", 1, system_is_terminal),
    JS_CFUNC_DEF("directory", 0, system_directory),
    JS_CFUNC_DEF("exit", 1, system_exit),
    JS_CFUNC_DEF("handOver", 4, system_hand_over),
};

/*
 * Memory. Most of what QuickJS asks for is small, soon given back, and asked for again: each size has its own
 * list, and nothing is merged or returned to the system. That takes a third of the time of malloc(3).
 */
union block {
  size_t size;
  union block *next;
};
enum { GRAIN = 16, SMALL = 512, PIECE = 1 << 18 };

static union block *unused[SMALL / GRAIN + 1];
static char *piece, *piece_end;

static void *allocate(JSMallocState *state, size_t size) {
  size_t index = (size + GRAIN - 1) / GRAIN;
  size_t whole = index * GRAIN + sizeof(union block);
  union block *block;
  if (size > SMALL) {
    block = malloc(whole);
  } else if ((block = unused[index]) != NULL) {
    unused[index] = block[1].next;
  } else {
    if (piece_end - piece < (ptrdiff_t)whole) piece_end = (piece = malloc(PIECE)) == NULL ? NULL : piece + PIECE;
    block = (union block *)piece;
    if (block != NULL) piece += whole;
  }
  if (block == NULL) return NULL;
  block->size = index * GRAIN;
  state->malloc_size += block->size;
  return block + 1;
}

static void release(JSMallocState *state, void *memory) {
  if (memory == NULL) return;
  union block *block = (union block *)memory - 1;
  state->malloc_size -= block->size;
  if (block->size > SMALL) {
    free(block);
    return;
  }
  block[1].next = unused[block->size / GRAIN];
  unused[block->size / GRAIN] = block;
}

static size_t size_of(const void *memory) { return memory == NULL ? 0 : ((const union block *)memory - 1)->size; }

static void *reallocate(JSMallocState *state, void *memory, size_t size) {
  size_t before = size_of(memory);
  if (size != 0 && size <= before) return memory;
  void *moved = size == 0 ? NULL : allocate(state, size);
  if (moved != NULL && memory != NULL) memcpy(moved, memory, before);
  if (moved != NULL || size == 0) release(state, memory);
  return moved;
}

static const JSMallocFunctions memory = {allocate, release, reallocate, size_of};

static JSValue strings(JSContext *ctx, char **list) {
  JSValue array = JS_NewArray(ctx);
  for (uint32_t i = 0; list[i] != NULL; i++) JS_SetPropertyUint32(ctx, array, i, JS_NewString(ctx, list[i]));
  return array;
}

/* An exception that even the scripts' last net has let through. */
static void give_up(JSContext *ctx) {
  const char *text = JS_ToCString(ctx, JS_GetException(ctx));
  fprintf(stderr, "%s: %s\n", basename(words[0]), text == NULL ? "no memory" : text);
  _exit(1);
}

static void on_rejection(JSContext *ctx, JSValueConst promise, JSValueConst reason, JS_BOOL is_handled, void *system) {
  JSValue listener = JS_GetPropertyStr(ctx, *(JSValue *)system, "onRejection");
  JSValueConst arguments[] = {promise, reason, JS_NewBool(ctx, is_handled)};
  if (JS_IsFunction(ctx, listener)) JS_FreeValue(ctx, JS_Call(ctx, listener, JS_UNDEFINED, 3, arguments));
  JS_FreeValue(ctx, listener);
}

int main(int argc, char **argv) {
  words = argv;
  began = milliseconds();
  sigprocmask(SIG_BLOCK, NULL, &blocked);
  on_pipe = signal(SIGPIPE, SIG_IGN);
  JSRuntime *runtime = JS_NewRuntime2(&memory, NULL);
  JSContext *ctx = JS_NewContext(runtime);
  JS_SetCanBlock(runtime, 1);
  /* Most runs are over before there is anything to collect. */
  JS_SetGCThreshold(runtime, 64 << 20);

  JSValue system = JS_NewObject(ctx);
  JS_SetPropertyFunctionList(ctx, system, functions, LENGTH(functions));
  JS_SetPropertyStr(ctx, system, "words", strings(ctx, argv));
  JS_SetPropertyStr(ctx, system, "environment", strings(ctx, environ));
  JS_SetPropertyStr(ctx, system, "pid", JS_NewInt32(ctx, getpid()));
  JS_SetPropertyStr(ctx, system, "user", JS_NewInt32(ctx, geteuid()));
  JS_SetHostPromiseRejectionTracker(runtime, on_rejection, &system);

  JSValue name = JS_NewString(ctx, "start");
  JSValue start = system_chunk(ctx, JS_UNDEFINED, 1, &name);
  if (JS_IsException(start) || JS_IsException(JS_Call(ctx, start, JS_UNDEFINED, 1, &system))) give_up(ctx);
  JSValue turn = JS_GetPropertyStr(ctx, system, "turn");
  for (;;) {
    JSContext *where;
    int jobs;
    while ((jobs = JS_ExecutePendingJob(runtime, &where)) > 0) continue;
    if (jobs < 0 || JS_IsException(JS_Call(ctx, turn, JS_UNDEFINED, 0, NULL))) give_up(ctx);
  }
}
