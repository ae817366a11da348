// Descriptors. Only files are the kernel's. All other objects live in the tree, and hold their number with a
// real descriptor of /dev/null.
#pragma once

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "shim.h"

#ifndef SYS_fchmodat2
#define SYS_fchmodat2 452
#endif

// --- descriptors.c ---

Object* object_of(int descriptor);
Object* new_object(enum Kind kind, int flags);
void release_object(Object* object);
// Puts the object, or none, into the process's table.
void set_descriptor(Process* process, int descriptor, Object* object);
// Takes the result of a real call that opens a descriptor.
long attach_object(long descriptor, Object* object);
// Returns a new descriptor. Of the flags, O_CLOEXEC and O_NONBLOCK count.
int open_object(Object* object, int flags);
// Keeps the object, if any, open until the call ends, even if another thread closes its descriptor.
Object* hold(Object* object);
// Tells the watchers of a file whose descriptor is about to be closed.
void report_close(int descriptor);
void release_held(Thread* thread);
void join_objects(Object* one, Object* other);
static inline long unread(const Object* object) {
  return object->input.end - object->input.begin;
}
Handler on_close, on_close_range, on_dup, on_fcntl, on_ioctl, on_pipe, on_eventfd, on_signalfd;

// --- polling.c ---

// Returns the events of poll().
uint32_t events_of(const Object* object);
// Returns how many bytes a write would take now.
long room_of(const Object* object);
// Wakes the threads that wait for the object.
void mark_changed(Object* object);
// Returns 0 once the object has the event, or an error. The flags are those of recv().
long await_event(Object* object, uint32_t event, int flags);
void forget_watches(const Object* object);
Handler on_poll, on_select, on_epoll_create, on_epoll_ctl, on_epoll_wait;

// --- transfers.c ---

// The arguments of any call that reads or writes.
typedef struct {
  int flags;
  const struct iovec* parts;
  long count;
  long size;
  struct msghdr* header;  // It has the address and the control messages, if the call has any.
} Transfer;

// Copies between the transfer's bytes from an offset and a block.
void gather(const Transfer* transfer, long offset, char* block, long size);
void scatter(const Transfer* transfer, long offset, const char* block, long size);
// Takes bytes out of the object's input, and so makes room for the writer.
void consume(Object* object, long size);
Handler on_read, on_write, on_many_messages, on_copy;

// --- sockets.c ---

Object* socket_of(const Call* call);
// Returns the error of a call whose descriptor is no socket.
long no_socket(const Call* call);
Object* new_socket(enum Kind kind, int type);
Object* new_incoming(Object* listener);
// The name is that of a Unix socket, or empty. These return whether they have succeeded.
bool connect_link(Object* socket, int port, const char* name);
bool bind_port(Object* socket, int port, const char* name);

void on_link_message(const Message* message);
Object* next_incoming(const Object* listener);
void close_socket(Object* socket);

Handler on_socket, on_connect, on_bind, on_listen, on_accept, on_shutdown, on_socket_name;

// --- addresses.c ---

// Takes the address of a call on a TCP or UDP socket. Returns 0, or an error.
long read_address(const Object* socket, const void* given, socklen_t size, uint32_t* address, int* port);
void store_ip_address(const Object* socket, uint32_t address, int port, void* out, socklen_t* capacity);
void store_address(const Object* socket, bool is_of_peer, void* out, socklen_t* capacity);
bool is_local(uint32_t address);
// Tells the user about an address that is not.
bool is_reachable(uint32_t address, int port);
bool addresses_overlap(uint32_t one, uint32_t other);
// Returns the address, or for a wildcard the loopback address in the family of `other`.
uint32_t without_wildcard(uint32_t address, uint32_t other);

// --- datagrams.c ---

enum { kDnsPort = 53 };
// Returns the place for the bytes of a datagram from that address.
char* add_datagram(Object* receiver, uint32_t address, int port, long size);
long send_datagram(Object* socket, const Transfer* transfer);

// --- loopback.c ---

// The first two return whether they have succeeded.
bool bind_on_loopback(Object* socket, int port);
bool connect_on_loopback(Object* socket);
// Returns the socket that takes a connection or a datagram of the sender, or null.
Object* find_on_loopback(const Object* sender, uint32_t address, int port);
int take_free_port(void);
bool was_given_out(int port);
void close_on_loopback(Object* socket, bool is_abort);

// --- names.c ---

long answer_name_query(Object* socket, const Transfer* query, uint32_t server);

// --- socket_options.c ---

// Returns the value that the program has set, or `otherwise`.
int option_of(const Object* socket, int level, int name, int otherwise);
Handler on_getsockopt, on_setsockopt;

// --- unix_sockets.c ---

long bind_unix(Object* socket, const void* address, socklen_t size);
long connect_unix(Object* socket, const void* address, socklen_t size);
void store_unix_address(const char* name, void* out, socklen_t* capacity);
// Adds a parcel for the bytes that the receiver is about to get.
long add_parcel(Object* receiver, const Object* sender, const struct msghdr* header, long size);
// Hands the descriptors of the first parcel to the reader, or closes them without a header.
void open_parcel(Object* receiver, struct msghdr* header, int flags);
long send_packet(Object* socket, const Transfer* transfer);
long receive_packet(Object* socket, const Transfer* transfer);
Handler on_socketpair;

// --- interfaces.c ---

long describe_interface(int request, void* argument);
long answer_netlink(Object* socket, const Transfer* transfer);

// --- kept_files.c ---

bool can_keep_files(const Process* process);
// The frozen process calls the first, and each of its forks the second.
void release_files(void);
void reopen_files(void);
// Moves the process's descriptors and its current folder from the user's files to the run's copies.
void follow_copies(void);

// --- paths.c ---

// Where a path of the program really is.
typedef struct {
  const char* path;  // Two results of visit() are valid at a time, until another thread runs.
  enum Place place;
  int descriptor;     // The path names this descriptor of the process, unless it is -1.
  Process* subject;   // The path lies in its folder in /proc,
  const char* entry;  // at this path.
  bool is_settled;    // The call must not be made, and has this result.
  long result;
  uint64_t log;  // See ShimClaim.
} Location;

// What a call does with a path. It neither changes the file nor stops at a link unless it says so.
enum {
  use_change = 1 << 0,
  use_link_itself = 1 << 1,
  use_creation = 1 << 2,    // The file need not exist.
  use_new_entry = 1 << 3,   // The file must not exist.
  use_entry = 1 << 4,       // The call removes or replaces the name.
  use_move = 1 << 5,        // The file gets another name, with all below it.
  use_attributes = 1 << 6,  // The call concerns no content.
  use_descriptor = 1 << 7,  // An empty path stands for the folder's descriptor.
  use_log = 1 << 8,
  use_hard_link = 1 << 9,
};

// Returns what follows the folder, which is empty or begins with a slash, or null.
const char* below(const char* path, const char* folder);
char* next_buffer(void);
Location settled(long result);
// Takes what follows the run's folder.
enum Place place_in_run(const char* rest);
Location locate(int folder, const char* path);
// Also finds the run's copies, and takes the snapshot if an earlier instance may have
// changed the file, or if this one does.
Location visit(int folder, const char* path, int use);
// Returns the path under which the program knows a real one.
const char* virtual_path(const char* path);
const char* link_of(long descriptor);
const char* target_of(const char* link);
// Tells the supervisor of a change that outlasts the run.
void note_real_change(int folder, const char* path, bool is_new);
void note_working_folder(void);
Handler on_readlink, on_getcwd, on_chdir;

// --- program.c ---

bool is_value_of_variable(const char* text);

// --- watchers.c ---

bool is_anything_watched(void);
// Takes a real path and a mask of inotify. With an empty path, `folder` is the file's own descriptor.
void report_file_event(int folder, const char* path, uint32_t mask);
void collect_file_events(Object* watcher);
long read_file_events(Object* watcher, const Transfer* transfer);
Handler on_inotify_init, on_inotify_add_watch, on_inotify_rm_watch;

// --- overlay.c ---

bool has_overlay(void);
// Whether the process has WT_RUN_FOLDER.
static inline bool sees_run_folder(void) {
  return !is_test() || has_overlay();
}
// Leads to the run's copy if there is one, or if the use needs one.
Location overlay(Location location, int folder, int use);
// Returns the user's path for which a real path stands, or else its argument.
const char* original_path(const char* path);
// These return the run's copy of a user's file, or of the folder behind a link in /proc, or null.
const char* copy_of_inode(const struct stat* status);
const char* copy_of_folder(const char* link);
// Programs compare inodes to see that a link or a descriptor leads to the file that they have seen before.
void take_inode_of_original(struct stat* status);
// A folder of the user's gets the attributes that the run has given it. The path comes from overlay().
void take_status_of_merged_folder(int folder, const char* path, struct stat* status);
// Takes the entries of a real folder.
void merge_claimed_entries(Buffer* entries, int descriptor);

// --- files.c ---

// How a call names files. An index counts from 1, and a folder's descriptor precedes the path if `is_at`.
typedef struct {
  int8_t first, second;
  bool is_at;
  int change;  // A ShimChangeKind, or one of those below, which are no fault points.
} Paths;
enum { kNoChange = -1, kChangeOfAttributes = -2, kChangeOfEntries = -3 };

void adopt_inherited_files(void);
long call_with_paths(Call* call, const Paths* paths, Handler* handler);
Handler on_open, on_file_write, on_file_attributes, on_seek, on_sync, on_lock, on_memfd, on_symlink;

// --- file_status.c ---

// Returns a hash of the device and the inode, which is never 0.
uint64_t hash_of_file(const struct stat* status);
static inline bool has_virtual_times(enum Place place) {
  return place >= place_scratch || (place == place_outside && is_test());
}
// Replaces the real times of a file with those that the simulation has given it, if any.
void recall_times(struct stat* status);
// Gives a file of the run the virtual time. Without a path, `folder` is the file's own descriptor.
void stamp_file(int folder, const char* path, bool is_new);
// Does so for the folder that contains the path.
void stamp_parent(int folder, const char* path);
Handler on_stat, on_statx, on_statfs, on_set_times, on_chown;

// --- process_files.c ---

// The parent of the first process exists only in /proc.
extern Process launcher;
// Returns the object whose descriptor the path names in a process's folder such as "/fd/", or null.
const Object* object_at(const Location* location, const char* folder);
// Returns the content of a file in /proc that depends on the run, or null.
const char* generated_content(const Location* location);

// --- listings.c ---

// Returns 0, or an error.
long append_entries(Buffer* entries, int descriptor);
long seek_listing(Object* folder, long position);
Handler on_getdents;

// --- looks.c ---

enum Look { look_status = 1, look_content, look_entries };
void note_look(const char* path, enum Look look);
bool has_looked(const char* path, enum Look look);
// See ShimChange::is_sought.
bool is_sought(const char* path);
