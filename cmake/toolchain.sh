#!/bin/sh
# Installs g++ 16, CMake 4.4 and Python 3.14 from conda-forge below PREFIX, by default /usr/local, for a system that has
# older ones. Unlike with environment.yml, the libraries stay the system's, so the packages of ./dev package are portable.
set -eu
prefix=${1:-/usr/local}
home=$prefix/lib/wavetank-toolchain
for file in bin/cc bin/c++ bin/gcc bin/g++ bin/cmake bin/ctest bin/python3 lib/libstdc++.so.6 lib/libgcc_s.so.1; do
  if [ -e "$prefix/$file" ] || [ -L "$prefix/$file" ]; then
    echo "toolchain.sh: $prefix/$file exists. Remove it, or name another prefix." >&2
    exit 1
  fi
done
platform=$(uname -m | sed 's/x86_64/64/')
micromamba create -y -q -p "$home/gcc" -c conda-forge "gxx_impl_linux-$platform=16"
micromamba create -y -q -p "$home/tools" -c conda-forge 'cmake>=4.4' python=3.14 pip
mkdir -p "$prefix/bin"
for name in cc c++ gcc g++; do
  printf '#!/bin/sh\nexec "%s" --sysroot=/ "$@"\n' "$home/gcc/bin/$(uname -m)-conda-linux-gnu-$name" >"$prefix/bin/$name"
  chmod +x "$prefix/bin/$name"
done
# With its search path, every program would also load this folder's zlib, and so only its runtime libraries are shared.
sed -i 's/%{!static:-rpath [^}]*}//' "$home"/gcc/lib/gcc/*/*/specs
ln -s "$home"/gcc/lib/libstdc++.so.6 "$home"/gcc/lib/libgcc_s.so.1 "$home"/gcc/lib/lib*san.so.? "$prefix/lib"
[ "$prefix" != /usr/local ] || ldconfig
for name in cmake ctest python3; do ln -s "$home/tools/bin/$name" "$prefix/bin"; done
