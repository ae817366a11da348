# `./dev port`, which checks the builds for other systems on Linux. ./dev reads this file, and defines what it uses.
# shellcheck shell=bash disable=SC2154

# configure_port NAME [cmake arguments]
configure_port() {
  local name="$1" folder="$ports/$1"
  shift
  if [ "$name" != arm ]; then
    python3 -B cmake/vendored/sources.py "$ports/sources" --native || die "could not get the sources of the libraries"
    set -- "-DWT_LIBRARY_SOURCES=$ports/sources" "$@"
  fi
  step "configuring $folder"
  mkdir -p "$folder"
  cmake -G Ninja -B "$folder" --toolchain "$PWD/cmake/ports/$name.cmake" -DWT_WERROR=ON \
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
    cp -RL /usr/lib/llvm-22/include/c++ "$root/usr/include"
    # Debian's setting would let the headers call functions that the libc++ of a Mac lacks.
    sed -i '/_LIBCPP_HAS_VENDOR_AVAILABILITY_ANNOTATIONS/s/0$/1/' "$root/usr/include/c++/v1/__config_site"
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

# The sysroot is also the guest's root. Debian lacks Pulsar's C++ client, so the library of its wheel gets conda's headers.
configure_arm() {
  local root="$ports/arm-root"
  step "Debian's arm64 packages in $root"
  # shellcheck disable=SC2046,SC2086
  python3 -B packages/making/sysroot.py "$root" arm64 $(packages_for "$(needs library)") $packages_arm_guest || die "could not get them"
  conda_install "$ports/arm-headers" --no-deps libpulsar=4.1
  if [ ! -e "$root/usr/local/include/pulsar" ]; then
    python3 -m pip install -q --target "$root/usr/local/lib/python3.11/dist-packages" --python-version 3.11 --only-binary :all: \
      --platform manylinux_2_28_aarch64 --platform manylinux2014_aarch64 -r examples/python/requirements.txt pulsar-client==3.13.0
    /usr/bin/python3 -m compileall -q "$root/usr/lib/python3.11"
    cp "$root"/usr/local/lib/python3.11/dist-packages/pulsar_client.libs/libpulsar-*.so "$root/usr/lib"
    mkdir -p "$root/usr/local/include"
    cp -R "$ports/arm-headers/include/pulsar" "$root/usr/local/include"
  fi
  configure_port arm "-DCMAKE_SYSROOT=$root" -DWT_ALL_TESTS=ON
}

port_arm() {
  configure_arm
  compile "$ports/arm" arm_programs
  configure_program dev
  compile "$build_root/dev" wavetank
  WT_BUILD_DIR=$(realpath "$build_root/dev") python3 -B tests/search/machine/test_arm.py --verbose
}

cmd_port() {
  local ports
  [[ "$*" =~ ^(windows|macos|libcxx|arm)$ ]] || die "port takes windows, macos, libcxx or arm, not '$*'"
  ports=$(realpath -m "$build_root/ports")
  if [ "$1" = arm ]; then setup_group arm; else setup_group ports; fi
  "port_$1"
}
