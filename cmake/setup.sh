# How ./dev finds or installs its tools and libraries. ./dev reads this file, and defines what it uses.
# Lists of packages are split on purpose.
# shellcheck shell=bash disable=SC2154,SC2034,SC2046,SC2086

# Users need only what cmake/packages.txt lists. These packages of Debian 12 are for the contributors' checks.
packages_quicker="clang-22 lld-22 ccache"
packages_checks="g++ python3-venv $packages_quicker"
packages_aarch64="g++-aarch64-linux-gnu qemu-user-static"
packages_arm="g++-aarch64-linux-gnu qemu-system-arm cpio python3-pip"
packages_arm_guest="libstdc++-12-dev catch2 libgtest-dev librapidcheck-dev librdkafka-dev bash dash coreutils grep sed util-linux
  findutils diffutils gzip busybox-static python3 postgresql-15 gdb"
packages_wasm="dpkg-dev unicode-data python3-six"
packages_ports="g++-mingw-w64-x86-64-posix wine wine64 libc++-22-dev libc++abi-22-dev llvm-22 python3-pip unzip"
packages_clang="libclang-rt-22-dev llvm-22 clang-tidy-14 clang-tidy-22 clang-format-14
  shellcheck libmd-dev gdb g++-mingw-w64-x86-64-posix libc6-dev-arm64-cross"
# The core packages start no service.
packages_extended="mariadb-server-core mariadb-client-core qemu-system-x86 busybox-static cpio libpython3.11-testsuite"

# --- what is there ----------------------------------------------------------------------------

has() { command -v "$1" >/dev/null; }

# Fedora offers apt and dpkg as tools, and Debian offers dnf. Only on Debian does dpkg know its own package.
package_manager() {
  if is_mac; then echo brew
  elif has apt-get && has dpkg-query && { ! has dnf || dpkg-query -W dpkg >/dev/null 2>&1; }; then echo apt
  elif has dnf; then echo dnf
  fi
}

# needs GROUP…: prints the name, the probe, the minimum version and this system's packages of each need of these groups.
needs() {
  local manager name group probe minimum apt dnf brew packages
  manager=$(package_manager)
  while read -r name group probe minimum apt dnf brew _; do
    [[ "$name" != "#" && " $* " == *" $group "* ]] || continue
    packages="$name"
    [ -z "$manager" ] || packages="${!manager}"
    [ "$packages" = - ] || echo "$name $probe $minimum $packages"
  done <cmake/packages.txt
}

# at_least MINIMUM TEXT: compares the first number in the text, such as 3.25.1.
at_least() {
  [ "$1" != - ] || return 0
  [[ "$2" =~ [0-9]+(\.[0-9]+)* ]] && printf '%s\n' "$1" "${BASH_REMATCH[0]}" | sort -CV
}

# preprocess COMPILER LINE…
preprocess() { printf '%s\n' "${@:2}" | "$1" -std=c++23 -x c++ -E -P - 2>/dev/null; }

# Prints the first compiler that is new enough and finds its standard library. Those that the checks use come first.
suitable_compiler() {
  local compiler candidates=(clang++-22 g++ g++-{20..16} clang++ clang++-{30..23})
  [ -z "${CXX:-}" ] || candidates=("${CXX#*ccache }")
  for compiler in "${candidates[@]}"; do
    if has "$compiler" &&
      preprocess "$compiler" '#include <version>' '#if __clang_major__ < 22 && __GNUC__ < 16' '#error' '#endif' >/dev/null; then
      echo "$compiler"
      return
    fi
  done
}

# is_there PROBE MINIMUM COMPILER: without a suitable compiler, an older one can still look for headers.
is_there() {
  local said
  case "$1" in
    c++) [ -n "$3" ] ;;
    *.pc) said=$(pkg-config --modversion "${1%.pc}" 2>/dev/null) && at_least "$2" "$said" ;;
    *.py) python3 -c "import ${1%.py}" 2>/dev/null ;;
    boost/*) said=$(preprocess "${3:-c++}" "#include <$1>" BOOST_LIB_VERSION) && at_least "$2" "${said//_/.}" ;;
    *.h | *.hpp) preprocess "${3:-c++}" "#if !__has_include(<$1>)" '#error' '#endif' >/dev/null ;;
    *) has "$1" && { [ "$2" = - ] || at_least "$2" "$("$1" --version 2>/dev/null)"; } ;;
  esac
}

# unmet_needs GROUP…: prints the lines of `needs` that this machine lacks, or has in too old a version.
unmet_needs() {
  local compiler name probe minimum packages
  compiler=$(suitable_compiler)
  needs "$@" | while read -r name probe minimum packages; do
    is_there "$probe" "$minimum" "$compiler" </dev/null || echo "$name $probe $minimum $packages"
  done
}

# names_of NEEDS: prints these lines of `needs` as a list for a sentence.
names_of() {
  local name minimum list=""
  while read -r name _ minimum _; do
    [ "$minimum" = - ] || name="${name/compiler/g++} $minimum or later"
    list="${list:+$list, }$name"
  done <<<"$1"
  echo "$list"
}

# Prints those of the given packages that are not installed.
missing_packages() {
  local have package
  have=$(dpkg-query -W -f='${Package} ${db:Status-Abbrev}\n' "$@" 2>/dev/null | awk '$2 == "ii" {print $1}') || true
  for package in "$@"; do
    grep -qxF -- "$package" <<<"$have" || printf '%s\n' "$package"
  done
}

# packages_of PROGRAM:PACKAGE…: prints the Debian package of each program that is not on PATH.
packages_of() {
  local pair
  for pair in "$@"; do
    command -v "${pair%:*}" >/dev/null || echo "${pair#*:}"
  done
}

# toolchain_packages merge|all: prints the Debian packages of the tools that tests and linters need and that are not on PATH.
toolchain_packages() {
  packages_of go:golang-go node:nodejs npm:npm javac:default-jdk-headless mvn:maven make:make
  command -v initdb >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || echo postgresql
  [ "$1" = all ] || return 0
  packages_of cargo:cargo-web doxygen:doxygen
  command -v chromium chromium-browser google-chrome google-chrome-stable >/dev/null || echo chromium
}

# --- the system's packages --------------------------------------------------------------------

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else has sudo && sudo "$@"; fi; }

# apt_get ARGUMENTS…: apt-get as root. While another package manager is at work it waits, at most ten minutes.
apt_get() {
  local log code tries
  log=$(mktemp)
  for ((tries = 0; ; ++tries)); do
    code=0
    as_root env DEBIAN_FRONTEND=noninteractive LC_ALL=C apt-get "$@" -o Acquire::Retries=3 </dev/null 2>"$log" || code=$?
    if [ "$code" = 0 ] || [ "$tries" = 300 ] || ! grep -qE 'Could not get lock|Unable to (acquire|lock)' "$log"; then break; fi
    [ "$tries" != 0 ] || step "waiting for another package manager to finish"
    sleep 2
  done
  cat "$log" >&2
  rm -f "$log"
  return "$code"
}

# offers PACKAGE…: prints each of these packages that the system offers, with its version.
offers() {
  local package
  if [ "$(package_manager)" = apt ]; then
    LC_ALL=C apt-cache policy "$@" |
      awk '/^[^ ]+:$/ {name = substr($1, 1, length($1) - 1)} /^  Candidate: [0-9]/ {sub(/^[0-9]+:/, "", $2); print name, $2}'
  else
    for package in "$@"; do dnf -q repoquery --queryformat "$package %{version}\n" --whatprovides "$package"; done
  fi </dev/null
}

# packages_for NEEDS [PACKAGE…]: prints the system's package for each of these lines of `needs`, and fails if it lacks any.
# It adds those of the further packages that the system offers.
packages_for() {
  local name probe minimum packages package version offered lacking=""
  [ -n "$1" ] || return 0
  offered=$(offers $(cut -d ' ' -f 4 <<<"$1" | tr , ' ') "${@:2}")
  while read -r name probe minimum packages; do
    for package in ${packages//,/ }; do
      version=$(sed -n "s/^$package //p" <<<"$offered" | sort -V | tail -n 1)
      if [ -n "$version" ] && at_least "$minimum" "$version"; then echo "$package"; continue 2; fi
    done
    lacking+="$name $probe $minimum"$'\n'
  done <<<"$1"
  for package in "${@:2}"; do
    if grep -q "^$package " <<<"$offered"; then echo "$package"; fi
  done
  [ -z "$lacking" ] || { warn "this system's package lists lack $(names_of "${lacking%?}")"; return 1; }
}

# apt_install ALLOW_REMOVALS PACKAGE…: it returns 1 without a change if these packages do not fit the machine.
apt_install() {
  local allow="$1" plan removals answer=""
  shift
  plan=$(apt-get -s -qq install --no-install-recommends "$@" 2>&1) ||
    { warn "apt-get cannot install these packages; it says:"$'\n'"$plan"; return 1; }
  removals=$(awk '$1 == "Remv" {print $2}' <<<"$plan" | tr '\n' ' ')
  if [ -n "$removals" ] && [ -z "$allow" ]; then
    warn "installing them would remove: $removals"
    [[ "$removals" != *boost* ]] || warn "(the headers of two versions of Boost cannot be installed together)"
    if [ -t 0 ] && [ "${CI:-}" != true ]; then read -r -p "Remove them? [y/N] " answer; fi
    [[ "$answer" = [yY] ]] || { warn "nothing was changed; './dev setup ${group:-all} --allow-removals' removes them"; return 1; }
  fi
  apt_get install -y -qq --no-install-recommends -o Dpkg::Use-Pty=0 "$@" || die "apt-get could not install the packages; see above"
  # An upgraded header keeps the date of its package, so ninja would not renew the precompiled headers.
  if grep -qE '^Inst [^ ]+-dev \[' <<<"$plan"; then rm -f "$build_root"/*/CMakeFiles/*.dir/cmake_pch.hxx.[gp]ch; fi
}

# system_install ALLOW_REMOVALS NEEDS [PACKAGE…]: installs all of them, or else says why not and changes nothing.
system_install() {
  local manager packages quicker=""
  manager=$(package_manager)
  [ -n "$manager" ] || { warn "there is neither apt nor dnf here"; return 1; }
  if ! as_root true; then
    warn "installing the system's packages needs root or sudo"
    if packages=$(packages_for "$2" 2>/dev/null); then warn "root can run: $manager install" $packages "${@:3}"; fi
    return 1
  fi
  [ "$manager" != apt ] || apt_get update -qq || warn "apt-get update failed; trying with the lists that are here"
  # These shorten the build. A machine that can build already keeps its compiler.
  if [[ "$manager" = apt && -z "${CXX:-}" && -n "$(unmet_needs tool library)" ]]; then
    quicker=$(missing_packages $packages_quicker)
  fi
  packages=$(packages_for "$2" $quicker) || return 1
  packages=$(printf '%s\n' $packages "${@:3}" | sort -u)
  step "installing:" $packages
  if [ "$manager" = apt ]; then
    apt_install "$1" $packages || return 1
  else
    as_root dnf install -y --setopt=install_weak_deps=False $packages </dev/null || die "dnf could not install the packages; see above"
  fi
  hash -r
  touch -c "$build_root"/*/CMakeCache.txt  # CMake then looks again for the programs that it has missed.
}

# system_provides ALLOW_REMOVALS GROUPS [PACKAGE…]: succeeds if all of that is there, or could be installed.
system_provides() {
  local unmet missing=""
  unmet=$(unmet_needs $2)
  [ $# = 2 ] || missing=$(missing_packages "${@:3}")
  [ -n "$unmet$missing" ] || return 0
  system_install "$1" "$unmet" $missing || return 1
  unmet=$(unmet_needs $2)
  [ -z "$unmet" ] || { warn "these are installed, but PATH or /usr/local may hide them: $(names_of "$unmet")"; return 1; }
}

# check_formulae GROUP…: Homebrew belongs to the user, so this only names what is missing.
check_formulae() {
  local have formula missing=""
  have=$(brew list --formula -1 2>/dev/null) || true
  for formula in $(needs "$@" | awk '!seen[$4]++ {print $4}'); do
    grep -qxF -- "$formula" <<<"$have" || missing="$missing $formula"
  done
  [ -z "$missing" ] || die "install these packages of Homebrew, or their equivalents with WT_SKIP_SETUP=1:"$'\n'"  brew install$missing"
}

# --- conda-forge ------------------------------------------------------------------------------

# conda_install PREFIX PACKAGE…: installs packages of conda-forge, unless the prefix has just these.
conda_install() {
  local prefix="$1"
  shift
  [ "$(cat "$prefix/.packages" 2>/dev/null)" != "$*" ] || return 0
  command -v micromamba >/dev/null || die "put micromamba on PATH, which then installs these from conda-forge: $*"
  step "installing into $prefix: $*"
  micromamba create -y -q -p "$prefix" -c conda-forge "$@" || die "micromamba could not install them; see above"
  printf '%s' "$*" >"$prefix/.packages"
}

# The folder of environment.yml's packages, once they are in use.
environment=""

# use_environment PREFIX: installs environment.yml there and puts it before the system's. It returns 1 without a program for that.
use_environment() {
  local prefix program
  prefix=$(realpath -m "$1")
  [ "$environment" != "$prefix" ] || return 0
  if [ "$(cat "$prefix/.packages" 2>/dev/null)" != "$(cksum <environment.yml)" ]; then
    # Their installers define shell functions, which a script does not inherit, and these variables.
    for program in micromamba "${MAMBA_EXE:-}" mamba conda "${CONDA_EXE:-}" ""; do
      if has "$program"; then break; fi
    done
    [ -n "$program" ] || return 1
    step "installing environment.yml into $prefix with ${program##*/}"
    rm -rf "$prefix"
    CONDA_ALWAYS_YES=true MAMBA_ALWAYS_YES=true "$program" env create -q -p "$prefix" -f environment.yml </dev/null ||
      die "${program##*/} could not install environment.yml; see above"
    cksum <environment.yml >"$prefix/.packages"
  fi
  step "using the compiler and the libraries in $prefix"
  environment="$prefix"
  export PATH="$prefix/bin:$PATH" CMAKE_PREFIX_PATH="$prefix" CC=gcc CXX=g++
}

# --- groups -----------------------------------------------------------------------------------

# setup_for_users ALLOW_REMOVALS GROUPS: takes the system's packages, or else conda-forge's.
setup_for_users() {
  local prefix="$build_root/conda-forge"
  if is_mac; then check_formulae $2; return; fi
  # Once conda-forge's are there they stay in use, because each change would compile everything again.
  if [ ! -f "$prefix/.packages" ]; then
    [[ -z "${CXX:-}" || -n "$(suitable_compiler)" ]] ||
      die "CXX names '$CXX', but Wavetank needs g++ 16, clang 22 or a later one; unset CXX to have one chosen"
    if system_provides "$1" "$2"; then return; fi
  fi
  if use_environment "$prefix"; then return; fi
  [ ! -f "$prefix/.packages" ] || die "nothing was compiled, because environment.yml has changed since its packages were installed.
Put micromamba, mamba or conda on PATH, or delete $prefix to take the system's packages."
  die "nothing was compiled, because these are missing: $(names_of "$(unmet_needs $2)").
Install them, or install micromamba, mamba or conda, with which ./dev takes them from conda-forge without root.
If CMake can find them elsewhere, set WT_SKIP_SETUP=1."
}

# setup_group GROUP [--allow-removals]: installs what is missing and says what.
setup_group() {
  local group="${1:-all}" allow="${2:-}" groups="tool library client test" wanted="$packages_checks"
  [ "${WT_SKIP_SETUP:-}" != 1 ] || return 0
  if is_mac && [[ "$group" != build && "$group" != test ]]; then
    die "this command needs Linux; on macOS there are './dev run', './dev build' and './dev test'"
  fi
  case "$group" in
    build) setup_for_users "$allow" "tool library"; return ;;
    package) setup_for_users "$allow" "tool library client"; return ;;
    test) setup_for_users "$allow" "$groups"; return ;;
    aarch64) groups="tool library" wanted="$packages_aarch64" ;;
    arm) wanted+=" $packages_arm $(toolchain_packages merge)" ;;
    wasm) groups="tool library" wanted="$packages_wasm" ;;
    ports) wanted+=" $packages_wasm $packages_ports" ;;
    extended) groups="" wanted="$packages_extended" ;;
    chroot) groups="" wanted="debootstrap debian-archive-keyring" ;;
    bench) wanted+=" valgrind" ;;
    profile) wanted+=" libclang-rt-22-dev llvm-22 valgrind" ;;
    docs) groups="" wanted="python3 python3-venv doxygen" ;;
    clang) wanted+=" $packages_clang" ;;
    merge | all) wanted+=" $packages_clang $(toolchain_packages "$group")" ;;
    *) die "setup knows the groups build, test, clang, merge, all, extended, chroot, bench, profile, package, docs, aarch64, arm, wasm and ports, not '$group'" ;;
  esac
  [ "$(package_manager)" = apt ] && system_provides "$allow" "$groups" $wanted && return
  die "this command needs these packages of Debian 12, or their equivalents and WT_SKIP_SETUP=1:" $wanted \
    $'\n'"'./dev run', './dev test' and './dev package --quick' work without them."
}

cmd_setup() {
  local group=all allow=""
  if is_mac; then group="test"; fi
  while [ $# -gt 0 ]; do
    case "$1" in
      --allow-removals | --yes) allow=--allow-removals ;;
      *) group="$1" ;;
    esac
    shift
  done
  setup_group "$group" "$allow"
  if [ "$group" = extended ]; then
    conda_install "$extended_tools" python=3.14 redis-server
    conda_install "$extended_tools/gradle" --no-deps gradle  # Its dependency is a JDK, which would hide the machine's.
    # If its `bin` were on PATH, cmake would take the OpenSSL of this environment.
    mkdir -p "$extended_tools/programs"
    ln -sf ../bin/{python3.14,redis-server,redis-cli} ../gradle/bin/gradle "$extended_tools/programs"
  fi
  if [ "$group" = all ]; then lint_new --install || die "could not install the linters; see above"; fi
  if [ "$group" = all ] || [ "$group" = merge ]; then
    if [[ "$(go version 2>/dev/null)" =~ go1\.([0-9]+) ]] && [ "${BASH_REMATCH[1]}" -lt 27 ]; then
      warn "the Go clients and their checks need Go 1.27 or later, which Debian 12 lacks: put a newer go on PATH"
    fi
  fi
  step "everything for '$group' is installed"
}
