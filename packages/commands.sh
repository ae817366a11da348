# The commands of ./dev that make packages and releases. ./dev reads this file, and defines what it uses.
# shellcheck shell=bash disable=SC2154

# cross_configure: prepares $build_root/aarch64, with Debian's arm64 libraries in the folder $sysroot.
cross_configure() {
  setup_group aarch64
  step "libraries for aarch64 in $sysroot"
  # shellcheck disable=SC2046,SC2086  # The list is split on purpose.
  python3 -B packages/making/sysroot.py "$sysroot" arm64 $(packages_for "$(needs library)") librdkafka-dev bash busybox || die "could not get Debian's arm64 libraries"
  configure aarch64 "-DCMAKE_SYSROOT=$sysroot"
}

# build_module: builds $build_root/wasm/bin/wavetank.wasm.
build_module() {
  local folder="$build_root/wasm" version=4.0.9 tools sources
  tools=$(realpath -m "$build_root/emscripten-$version") sources=$(realpath -m "$build_root/wasm-sources")
  setup_group wasm
  # Emscripten's folder has an OpenSSL too, which cmake would find through PATH and put into the native program.
  local PATH="$PATH:$tools/bin"
  if ! command -v emcc >/dev/null; then
    conda_install "$tools" "emscripten=$version"
  fi
  python3 -B cmake/vendored/sources.py "$sources" || die "could not get the sources of the module's libraries"
  step "configuring $folder"
  mkdir -p "$folder"
  emcmake cmake -G Ninja -B "$folder" "-DWT_LIBRARY_SOURCES=$sources" -DWT_PROGRAM=OFF -DWT_TESTS=OFF \
    >"$folder/configure.log" 2>&1 || { cat "$folder/configure.log" >&2; die "cmake failed for the module; its output is above"; }
  compile "$folder" wavetank
}

# train_profile: leaves $build_root/profiled configured with a profile of these sources, and with link-time optimisation.
# Both builds share the folder, because clang's profile names file-local functions by the path of their source.
train_profile() {
  local folder="$build_root/profiled" counts sources
  local both="-Wno-pass-failed"  # libstdc++ asks to unroll loops that clang cannot always unroll.
  counts=$(realpath -m "$folder/counts")
  sources=$(find CMake* cmake include sim harness packages/making/training.py -type f -print0 | sort -z | xargs -0 cat | cksum)
  setup_group profile
  if [ "$(cat "$folder/.trained" 2>/dev/null)" != "$sources" ]; then
    rm -rf "$counts" "$folder/.trained"
    configure profiled "-DCMAKE_CXX_FLAGS=-fprofile-generate=$counts $both"
    # ninja would keep an object that the training does not rebuild, and lld refuses to link objects of two profiles.
    ninja -C "$folder" -t clean >/dev/null
    compile "$folder" training_programs
    step "training"
    python3 -B packages/making/training.py "$folder/bin" || die "the training failed; see above"
    llvm-profdata-22 merge -o "$counts/merged.profdata" "$counts"/*.profraw
    printf '%s' "$sources" >"$folder/.trained"
  fi
  # The warning is about functions that differ between the two builds, and so have no counts.
  local flags="-fprofile-use=$counts/merged.profdata -Wno-backend-plugin $both -flto=thin -fuse-ld=lld"
  local order="$counts/start.order"
  touch "$order"
  flags+=" -Wl,--thinlto-cache-dir=$counts/linked,--symbol-ordering-file=$order,--no-warn-symbol-ordering"
  configure profiled "-DCMAKE_CXX_FLAGS=$flags"
  [ ! -s "$order" ] || return 0
  # Only the linked program has the final names of its functions. The second link takes its code from the cache.
  compile "$folder" wavetank_portable raw_loader
  python3 -B packages/making/start_order.py "$folder/bin" "$order" || die "the trace of a start failed; see above"
  rm "$folder/bin/wavetank_portable"
}

# can_make KIND FOLDER: installs the tools for that package, or else says why this machine cannot make it.
can_make() {
  [ "${WT_SKIP_SETUP:-}" != 1 ] || return 0
  if [[ "$1" =~ ^(deb|container)$ && ( "$(package_manager)" != apt || -n "$environment" ) ]]; then
    warn "the package '$1' is made only with the libraries of Debian or Ubuntu, as in the Dockerfile"
    return 1
  elif [ "$1" = container ] && ! has_target "$2" wavetank_portable; then
    warn "the package 'container' needs the archives of all libraries, as in the Dockerfile"
    return 1
  fi
  [[ ! "$1" =~ ^(node|java|container)$ ]] || system_provides "" "$1" ||
    { warn "the package '$1' needs $(names_of "$(unmet_needs "$1")")"; return 1; }
}

cmd_package() {
  local preset=profiled arch check="" kinds=() options=() targets folder scratch sysroot kind
  local program=wavetank_portable component=wavetank_portable
  local reference="${WT_REFERENCE:-}"
  arch=$(uname -m)
  while [ $# -gt 0 ]; do
    case "$1" in
      --quick) preset=dev ;;
      --check) check=1 ;;
      --arch) shift; arch="${1:-}"; [ -n "$arch" ] || die "--arch needs an architecture, such as aarch64" ;;
      -*) die "package knows --check, --quick and --arch ARCHITECTURE, not '$1'" ;;
      program | wasm | library | python | node | java | go | deb | container) kinds+=("$1") ;;
      *) die "there is no package '$1'; packages are program, wasm, library, python, node, java, go, deb and container" ;;
    esac
    shift
  done
  if [ -n "$check" ]; then setup_group test; else setup_group package; fi
  scratch=$(realpath -m "$build_root/packages")
  if [[ " ${kinds[*]} " == *" wasm "* ]]; then
    build_module
    options+=(--module "$build_root/wasm/bin/wavetank.wasm")
    if [ ${#kinds[@]} = 1 ] && [ -z "$check" ]; then
      python3 -B packages/make.py --scratch "$scratch/trials" "${options[@]}" wasm
      return
    fi
  fi
  if [ "$arch" = "$(uname -m)" ]; then
    if [ "$preset" = dev ]; then configure_program dev; else train_profile; fi
  else
    [ "$arch" = aarch64 ] || die "this machine makes packages for $(uname -m) and aarch64, not for '$arch'"
    [ "$preset" != dev ] || die "there is no build of every day for aarch64; leave --quick out"
    preset=aarch64 sysroot=$(realpath -m "$build_root/aarch64-sysroot") scratch="$scratch-aarch64"
    cross_configure
    options+=(--arch aarch64 --sysroot "$sysroot")
    if [ -n "$check" ] && [ -z "$reference" ]; then
      configure_program dev
      compile "$build_root/dev" wavetank
      reference="$build_root/dev/bin/wavetank"
    fi
  fi
  folder="$build_root/$preset"
  # The folder may have been configured before an archive was installed.
  has_target "$folder" wavetank_portable_library || cmake "$folder" >/dev/null
  has_target "$folder" wavetank_portable || program=wavetank
  has_target "$folder" wavetank_portable_library || component=wavetank
  if [[ "$program" = wavetank || "$component" = wavetank ]]; then
    [[ "$preset" = dev && -z "$check" ]] || die "portable packages need the archives of all libraries; try './dev package --quick' or the Dockerfile"
    warn "not all libraries can be linked in here, so the packages need this machine's shared libraries"
  fi
  for kind in "${kinds[@]}"; do can_make "$kind" "$folder" || exit 1; done
  if [ ${#kinds[@]} = 0 ]; then
    for kind in program library python node java go deb container; do
      if can_make "$kind" "$folder"; then kinds+=("$kind"); elif [ -n "$check" ]; then exit 1; else step "leaving out the package '$kind'"; fi
    done
  fi
  targets=("$program")
  if [[ " ${kinds[*]} " =~ \ (deb|library)\  ]]; then targets+=("${component}_libraries"); fi
  compile "$folder" "${targets[@]}"
  if [ ${#targets[@]} = 2 ]; then
    rm -rf "$scratch/library"
    cmake --install "$folder" --component "$component" --strip --prefix "$scratch/library" >/dev/null ||
      die "could not install the library"
    options+=(--library "$scratch/library")
  fi
  step "packages"
  python3 -B packages/make.py --program "$folder/bin/$program" --scratch "$scratch/trials" \
    ${check:+--check} ${reference:+--reference "$reference"} "${options[@]}" "${kinds[@]}"
}

# The packages must give the same trace hashes as the program that the suite has just tested.
cmd_release() {
  if [ $# != 0 ]; then
    [[ $# = 2 && "$1" = --assets ]] || die "release knows only --assets TAG, not '$*'"
    grep -qF "project(wavetank VERSION ${2#v} " CMakeLists.txt || die "the tag $2 does not name the version in CMakeLists.txt"
  fi
  setup_group all
  # Only configuring puts the commit into the version.
  rm -f "$build_root"/{release,profiled}/.configured
  cmd_test release --all
  WT_REFERENCE="$build_root/release/bin/wavetank" cmd_package --check program wasm library python node java go deb container
  [ $# != 0 ] || return 0
  WT_REFERENCE="$build_root/release/bin/wavetank" CI=false cmd_package --check --arch aarch64  # Some trials need an Arm machine.
  cmd_docs --check
  ./dev conda
  python3 -B packages/assets.py "${2#v}" dist "$build_root/site"
}

cmd_conda() {
  local tools output
  [ $# = 0 ] || die "conda takes no arguments"
  tools=$(realpath -m "$build_root/rattler-build")
  conda_install "$tools" rattler-build
  output=$(mktemp -d)  # Inside the checkout, the work folder would be a part of its own source.
  WT_JOBS="$jobs" "$tools/bin/rattler-build" build --recipe packages/conda -c conda-forge --output-dir "$output" ||
    die "rattler-build failed; its work is in $output"
  rm -rf dist/conda  # A package's name has a hash of its dependencies, so an earlier one would stay beside it.
  mkdir -p dist/conda
  find "$output" -maxdepth 2 -name '*.conda' -exec mv -vt dist/conda {} +
  rm -rf "$output"
}

cmd_smoke() {
  local folder
  folder=$(cd "$called_from" && cd "${1:-.}" 2>/dev/null && pwd) || true
  [[ $# = 1 && -f "$folder/main.js" ]] || die "smoke needs the folder of the module, such as dist/wavetank-VERSION-wasm"
  WT_WASM="$folder" node --test tests/wasm/smoke.test.mjs
}
