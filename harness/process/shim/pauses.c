// The long pauses of `wavetank test --max-delay`. The supervisor has their list. Each is known by its
// section, which mostly is one test, by its site, and by the number of its pass. So one pause can shrink or
// go while the others stay where they are.
#include "shim.h"

enum { kSubject_bytes = 96, kTestName_bytes = 256 };

static bool has_pauses(void) {
  return tree->setup.has_pauses != 0 && tree->is_instance;
}

// --- sections ---

void report_passes(void) {
  for (int i = 0; i < tree->test.site_count; ++i) POST(ShimPasses, i, tree->test.sites[i].passes);
  tree->test.site_count = 0;
  ++tree->test.section;
}

void begin_section(const char* name) {
  if (name[0] == 0 && (!has_pauses() || tree->test.has_named_section)) return;
  tree->test.has_named_section = name[0] != 0;
  report_passes();
  post_text(kShimSection, &(struct ShimSection){tree->now_ns + tree->setup.boot_ns}, name);
}

// A compiled framework takes no probe, but it writes this as a test starts.
void look_for_start_of_test(const char* bytes, long size) {
  static const struct {
    const char* before;
    char behind;
  } kStarts[] = {{"\x16=== RUN   ", '\n'},
                 {"\x16=== CONT  ", '\n'},
                 {"[ RUN      ] ", '\n'},
                 {"<TestCase name=\"", '"'}};
  if (!has_pauses() || (me->traits.runtime != runtime_native && me->traits.runtime != runtime_go)) return;
  char text[kTestName_bytes] = {0};
  memcpy(text, bytes, smaller(size, sizeof text - 1));
  char* line = text;
  while (*line == ' ' || *line == '\n') ++line;
  for (int i = 0; i < COUNT_OF(kStarts); ++i) {
    char *name = (char*)after_prefix(line, kStarts[i].before), *end = name;
    if (name == NULL) continue;
    while (*end != 0 && *end != kStarts[i].behind) ++end;
    *end = 0;
    begin_section(name);
    return;
  }
}

// --- sites ---

// The sites beyond the limit share one that never has a pause.
static Site* find_site(enum PauseSite kind, const char* subject, bool is_background) {
  if (tree->test.sites == NULL) {
    const long size = (kMaxPauseSites + 1) * sizeof(Site);
    tree->test.sites = memset(allocate(size), 0, size);
  }
  const uint64_t key = hash_of_text(subject) + kind;
  Site* site = tree->test.sites;
  while (site < tree->test.sites + tree->test.site_count && site->key != key) ++site;
  if (site == tree->test.sites + tree->test.site_count && tree->test.site_count < kMaxPauseSites) {
    ++tree->test.site_count;
    post_text(kShimSite, &(struct ShimSite){kind, is_background}, subject);
    *site = (Site){key, 0, await_resume().ShimPauses};
  }
  return site;
}

static int64_t pass_site(Site* site) {
  ++site->passes;
  for (int i = 0; i < kShimPausesOfSite; ++i) {
    if (site->pauses.passes[i] != site->passes) continue;
    POST(ShimPaused, site - tree->test.sites, site->passes);
    return site->pauses.delays_ns[i];
  }
  return 0;
}

// --- threads and processes ---

void number_thread(Thread* thread) {
  Ordinal* started = &thread->process->started_threads;
  *started = (Ordinal){tree->test.section, started->section == tree->test.section ? started->number + 1 : 1};
  thread->ordinal = *started;
}

// Any thread of Go may run any goroutine.
static const char* describe_thread(char* text) {
  if (me->traits.runtime == runtime_go)
    return format_text(text, kSubject_bytes, "a goroutine of %s", me->name);
  if (self->id == me->pid) return format_text(text, kSubject_bytes, "the main thread of %s", me->name);
  if (!is_same_text(self->name, me->name))
    return format_text(text, kSubject_bytes, "the thread '%s' of %s", self->name, me->name);
  if (self->ordinal.section != tree->test.section)
    return format_text(text, kSubject_bytes, "an earlier thread of %s", me->name);
  return format_text(text, kSubject_bytes, "thread %d of %s", (long)self->ordinal.number, me->name);
}

static int64_t pass_own_site(enum PauseSite kind) {
  if (self->sites.section != tree->test.section) memset(&self->sites, 0, sizeof self->sites);
  self->sites.section = tree->test.section;
  Site** site = &self->sites.by_kind[kind];
  char text[kSubject_bytes];
  if (*site == NULL)
    *site = kind == site_process ? find_site(kind, me->name, me->is_peer)
                                 : find_site(kind, describe_thread(text), !is_foreground(self));
  return pass_site(*site);
}

static bool is_interpreter_awaited(void) {
  for (int i = 0; i < tree->thread_count; ++i) {
    const Thread* thread = tree->threads[i];
    if (thread->process == me && thread->wait == wait_futex && is_of_interpreter(thread->futex)) return true;
  }
  return false;
}

// A thread of Python that computes gives up the interpreter lock 5 ms after another has asked for it. So it
// goes on until then, and has the rest of its pause at its next site.
static void serve_pause(void) {
  enum { kShortestSlice_ns = 7 * kMillisecond_ns, kMostSlices = 256 };
  const int64_t left_ns = self->paused_until_ns - tree->now_ns;
  const bool is_python = me->traits.runtime == runtime_python && !self->is_of_client;
  const int64_t slice_ns = is_python ? larger(kShortestSlice_ns, left_ns / kMostSlices) : left_ns;
  for (int awaited_slices = 0; awaited_slices < 2 && tree->now_ns < self->paused_until_ns;) {
    wait_for(wait_pause, smaller(self->paused_until_ns, tree->now_ns + slice_ns));
    awaited_slices = is_python && is_interpreter_awaited() ? awaited_slices + 1 : 0;
  }
}

// A cluster stands for other machines, and its pauses are those of its requests.
static bool can_pause(void) {
  return has_pauses() && tree->test.open_runs == 0 && self->id != 0 && !self->is_of_cluster && !self->is_of_runtime &&
         me->traits.runtime != runtime_shell && (me->is_peer || !me->only_serves) &&
         !is_same_text(me->name, "wavetank");
}

// What a thread does while it loads code depends on the machine's caches. Go reads the clock while it holds
// its only processor, so that would pause all goroutines.
void offer_pause(enum PauseSite kind) {
  if (!can_pause() || (kind == site_work && (self->is_loading || me->traits.runtime == runtime_go))) return;
  self->paused_until_ns = larger(self->paused_until_ns, tree->now_ns) + pass_own_site(kind);
  if (kind != site_work) me->paused_until_ns = tree->now_ns + pass_own_site(site_process);
  if (me->paused_until_ns > tree->now_ns) switch_to(NULL);
  serve_pause();
}

// --- clusters ---

static uint64_t seed_of_cluster(void) {
  return next_random(&(uint64_t){tree->setup.seed});
}

static int64_t pass_site_of_cluster(enum PauseSite kind, const char* subject) {
  return pass_site(find_site(kind, subject, false));
}

WT_INTERPOSE const struct PauseLink* link_pauses(void) __asm__(WT_TEST_PAUSES_FUNCTION);
const struct PauseLink* link_pauses(void) {
  static const struct PauseLink kLink = {seed_of_cluster, pass_site_of_cluster};
  return self != NULL && has_pauses() ? &kLink : NULL;
}
