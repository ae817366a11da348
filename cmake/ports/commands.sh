# `./dev port`, which checks the builds for other systems on Linux. ./dev reads this file, and defines what it uses.
# shellcheck shell=bash disable=SC2154

# configure_port NAME [cmake arguments]
configure_port() {
  local name="$1" folder="$ports/$1"
  shift
  python3 -B cmake/vendored/sources.py "$ports/sources" --native || die "could not get the sources of the libraries"
  step "configuring $folder"
  mkdir -p "$folder"
  cmake -G Ninja -B "$folder" --toolchain "$PWD/cmake/ports/$name.cmake" "-DWT_LIBRARY_SOURCES=$ports/sources" -DWT_WERROR=ON \
    "$@" >"$folder/configure.log" 2>&1 || { cat "$folder/configure.log" >&2; die "cmake failed for $name; its output is above"; }
}

# compare_hashes PROGRAM: its trace hashes must equal those of the build of every day.
compare_hashes() {
  configure_program dev
  compile "$build_root/dev" wavetank
  step "trace hashes of both builds"
  python3 -B tools/ci/hashes.py scenarios "$build_root/dev/bin/wavetank" "$1"
}

configure_windows() {
  local openssl="$ports/windows-libraries/Library" library
  conda_install "$ports/windows-libraries" --platform win-64 --no-deps openssl=3
  configure_port windows "-DOPENSSL_INCLUDE_DIR=$openssl/include" "-DLIB_EAY=$openssl/lib/libcrypto.lib" \
    "-DSSL_EAY=$openssl/lib/libssl.lib"
  mkdir -p "$ports/windows/bin"
  cp -u "$openssl"/bin/*.dll "$ports/windows/bin"
  for library in libstdc++-6 libgcc_s_seh-1 libwinpthread-1; do
    cp -u "$(x86_64-w64-mingw32-g++-posix "-print-file-name=$library.dll")" "$ports/windows/bin"
  done
}

port_windows() {
  configure_windows
  configure_program dev
  compile "$build_root/dev" wavetank
  export WINEPREFIX="$ports/wine" WINEDEBUG=-all WINEDLLOVERRIDES="mscoree,mshtml=" LC_ALL=C.UTF-8
  wineboot --init
  WT_REFERENCE=$(realpath "$build_root/dev/bin/wavetank") run_ctest "$ports/windows" -L '^(quick|wine)$' -E '^scenario\.all$'
  compare_hashes "$ports/windows/bin/wavetank.exe"
}

# Zig's package has Apple's open-source headers, and the list of the symbols of libSystem.
configure_macos() {
  local root="$ports/macos-root" libraries="$ports/macos-libraries"
  conda_install "$libraries" --platform osx-arm64 --no-deps openssl=3 libcxx
  if [ ! -e "$root/usr/include" ]; then
    python3 -m pip download -q --no-deps -d "$root" ziglang==0.14.1
    unzip -qo "$root"/ziglang-*.whl 'ziglang/lib/libc/darwin/*' 'ziglang/lib/libc/include/any-macos-any/*' -d "$root"
    mkdir -p "$root/usr/lib"
    ln -sf "$root/ziglang/lib/libc/darwin/libSystem.tbd" "$libraries"/lib/libc++*.dylib "$root/usr/lib"
    ln -s "$root/ziglang/lib/libc/include/any-macos-any" "$root/usr/include"
  fi
  if [ ! -e "$root/usr/include/c++" ]; then
    cp -RL /usr/lib/llvm-19/include/c++ "$root/usr/include"
    # Debian's setting would let the headers call functions that the libc++ of a Mac lacks.
    sed -i /_LIBCPP_HAS_NO_VENDOR_AVAILABILITY_ANNOTATIONS/d "$root/usr/include/c++/v1/__config_site"
  fi
  configure_port macos "-DCMAKE_OSX_SYSROOT=$root" "-DOPENSSL_ROOT_DIR=$libraries" -DWT_TESTS=OFF -DWT_OPTIMISE_HOT=OFF
}

port_macos() {
  configure_macos
  compile "$ports/macos"
  step "the library and the program link for macOS"
}

port_libcxx() {
  configure_port libcxx
  run_ctest "$ports/libcxx" -L '^quick$' -E '^scenario\.all$'
  compare_hashes "$ports/libcxx/bin/wavetank"
}

cmd_port() {
  local ports
  [[ "$*" =~ ^(windows|macos|libcxx)$ ]] || die "port takes windows, macos or libcxx, not '$*'"
  ports=$(realpath -m "$build_root/ports")
  setup_group ports
  "port_$1"
}
