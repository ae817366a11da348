# Compilers, flags and the precompiled header: what every target shares.
include_guard()

# Debian's cross compilers and Emscripten are older, and are taken as they are.
if(NOT CMAKE_CROSSCOMPILING AND
   ((CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16) OR
    (CMAKE_CXX_COMPILER_ID STREQUAL Clang AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 22)))
  message(FATAL_ERROR "${CMAKE_CXX_COMPILER} has the version ${CMAKE_CXX_COMPILER_VERSION}, which is too old for Wavetank. "
                      "Set CXX to g++ 16, clang 22 or a later one, and configure a new folder.")
elseif(CMAKE_CXX_COMPILER_ID STREQUAL AppleClang AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "Wavetank needs C++23. Install the command line tools of Xcode 16 or later.")
endif()

set(CMAKE_C_STANDARD 23)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # There are none, and CMake puts no scanned source into a batch.
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_UNITY_BUILD OFF)  # wt_unity_build names the targets that are fit for it.
if(EMSCRIPTEN)
  add_compile_options(-fwasm-exceptions)
elseif(WIN32)
  # With completion ports, Asio waits for writability on a second thread, and cannot always give a socket back.
  add_compile_definitions(_WIN32_WINNT=0x0A00 WIN32_LEAN_AND_MEAN NOGDI BOOST_ASIO_DISABLE_IOCP BOOST_LOCALE_NO_LIB)
  add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wa,-mbig-obj>)
  add_link_options(LINKER:--stack,8388608)  # Parsers limit their depth for the stack of Linux.
else()
  add_compile_options(-fPIC)  # one setting for libraries and programs: they share the precompiled header
endif()
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_VISIBILITY_INLINES_HIDDEN ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${wavetank_BINARY_DIR}/bin)
set(CMAKE_DEBUG_POSTFIX "")  # The C libraries and the pkg-config files name libwavetank.so.

# "Dev": only the sources in hot_sources.txt are optimised. Our invariants are on, as in every build.
# These are plain variables, because the cache may belong to a project that includes this one.
set(CMAKE_CXX_FLAGS_DEV "-O0")
set(CMAKE_C_FLAGS_DEV "-O2")
set(CMAKE_CXX_FLAGS_RELEASE "-O2")
if(NOT PROJECT_IS_TOP_LEVEL)
  # A user who debugs a test still wants a fast cluster, and has not asked for warnings about our sources.
  add_compile_options("$<$<CONFIG:,Debug>:-O1;-g1>" -w)
  add_compile_options("$<$<COMPILE_LANGUAGE:CXX>:-fexceptions;-frtti>")  # The project may have turned these off.
elseif(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Dev CACHE STRING "" FORCE)
endif()
set(WT_HOT_SOURCES "")
set(WT_HOT_OPTIMISATION -O1)
if(CMAKE_CXX_COMPILER_ID MATCHES Clang AND NOT WT_SANITIZE)
  set(WT_HOT_OPTIMISATION -O2)  # Unlike g++, it takes hardly longer for that.
endif()
if(CMAKE_BUILD_TYPE STREQUAL Release)
  # g++ stops inlining when a unit has grown by 40%, which a batch of sources soon has.
  set(WT_HOT_OPTIMISATION -O3 $<$<CXX_COMPILER_ID:GNU>:--param=inline-unit-growth=200>)
endif()
if(PROJECT_IS_TOP_LEVEL AND CMAKE_BUILD_TYPE MATCHES "^(Dev|Release)$" AND WT_OPTIMISE_HOT)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cmake/hot_sources.txt)
  file(STRINGS ${wavetank_SOURCE_DIR}/cmake/hot_sources.txt WT_HOT_SOURCES REGEX "^[^#]")
endif()
set(cluster_header pch_cluster.h)
set(record_path "sim/kafka/handlers/(produce|fetch)" "sim/broker/(producer|derived|transaction_index|segments)"
    "sim/stream/tail" "harness/core/runner/runner[.]" "harness/core/journal/(boundary|output_hash|recorder|writer)[.]")
if(EMSCRIPTEN)
  # The module is downloaded, so only what every record passes is optimised for speed, and the rest for size.
  set(CMAKE_CXX_FLAGS_DEV "-Oz")
  set(WT_HOT_OPTIMISATION -O2)
  list(APPEND WT_HOT_SOURCES ${record_path})
  set(cluster_header wasm/pch.h)
elseif(SKBUILD AND CMAKE_BUILD_TYPE STREQUAL Dev)
  # A user of pip waits for this build. With -Og, g++ is about as quick as without optimisation.
  set(CMAKE_CXX_FLAGS_DEV "-Og -w")
  set(WT_HOT_OPTIMISATION -O2)
  list(APPEND WT_HOT_SOURCES ${record_path} "sim/kafka/wire/single_produce" "sim/broker/client_traffic"
       "harness/core/journal/payloads" "harness/core/runner/wall_clock" "harness/host/gateway/(connection|driver_sockets|large_frames)[.]")
endif()

add_compile_options(-Wall -Wextra -Wshadow -Wno-missing-field-initializers
                    $<$<COMPILE_LANGUAGE:CXX>:-Wnon-virtual-dtor>)
# The C compiler may be of another family, because a C++ project chooses only CXX.
function(wt_add_cxx_options)
  foreach(option ${ARGN})
    add_compile_options("$<$<COMPILE_LANGUAGE:CXX>:${option}>")
  endforeach()
endfunction()
wt_add_cxx_options(-Wno-cpp)  # Debian's Abseil includes <ciso646>, about which libstdc++ warns.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # g++ 12 reports bounds and overlaps in inlined std::string code that is right (GCC bugs 105329, 105651);
  # the sanitizer build watches for real ones.
  wt_add_cxx_options(-fpch-preprocess -Wno-psabi -Wno-array-bounds -Wno-restrict -Wno-stringop-overflow
                     -Wno-stringop-overread)
  # Boost.JSON reads a value in the arguments of the placement new that replaces it. By default g++ 16 takes that
  # value for dead, and drops the stores to it.
  wt_add_cxx_options(-flifetime-dse=1)
  # At -O2 it also takes the second release of a counted reference for a use after free.
  wt_add_cxx_options($<$<CONFIG:Release>:-Wno-use-after-free>)
  if(WT_UNITY_BUILD)
    # Sources of a batch count as headers here, which should not use unnamed namespaces in types that others see.
    wt_add_cxx_options(-Wno-subobject-linkage)
  endif()
  # Collecting garbage often costs g++ a seventh of its time. It collects when its heap has grown by the percentage
  # beyond the larger of this size, in KiB, and what the last collection left.
  wt_add_cxx_options("SHELL:--param ggc-min-expand=30" "SHELL:--param ggc-min-heapsize=800000")
else()
  wt_add_cxx_options("SHELL:-Xclang -fno-pch-timestamp" -Wno-missing-braces -Wno-unused-command-line-argument
                     -Wno-mismatched-tags)
  if(CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 18 AND NOT APPLE)
    # Later versions name some of Abseil's templates differently from g++, which has built the distribution's library.
    wt_add_cxx_options(-fclang-abi-compat=17)
    # libstdc++ 12 calls a deprecated function in std::stable_sort, and these versions blame the caller.
    wt_add_cxx_options(-Wno-deprecated-declarations)
  endif()
  add_compile_options($<$<COMPILE_LANG_AND_ID:C,Clang>:-Wno-unused-command-line-argument>)
endif()
if(WT_WERROR)
  add_compile_options(-Werror)
endif()
if(WT_SANITIZE)
  add_compile_options(-fsanitize=${WT_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer -g1)
  add_link_options(-fsanitize=${WT_SANITIZE})
  add_compile_definitions(WT_SANITIZED=1 _GLIBCXX_ASSERTIONS)
else()
  # Abseil and Boost check themselves under sanitizers and in a Debug build. Our invariants are on in every build.
  add_compile_definitions($<$<NOT:$<CONFIG:Debug>>:NDEBUG>)
  add_compile_options(-ffunction-sections)  # A package drops the unused ones, and a profile orders the others.
endif()
# lld links in a quarter of the time. g++ looks for it under its plain name, which Debian keeps in LLVM's folder.
# It silently ignores GCC's objects for link-time optimisation, which an including project can turn on in many ways.
find_program(WT_LLD ld.lld PATHS /usr/lib/llvm-22/bin)
string(TOUPPER "${CMAKE_BUILD_TYPE}" configuration)
if(WT_LLD AND LINUX AND PROJECT_IS_TOP_LEVEL AND NOT CMAKE_CROSSCOMPILING AND NOT CMAKE_INTERPROCEDURAL_OPTIMIZATION AND
   NOT CMAKE_INTERPROCEDURAL_OPTIMIZATION_${configuration} AND
   NOT (CMAKE_C_COMPILER_ID STREQUAL GNU AND "${CMAKE_C_FLAGS} ${CMAKE_CXX_FLAGS}" MATCHES -flto))
  cmake_path(GET WT_LLD PARENT_PATH lld_folder)
  add_link_options(-fuse-ld=lld "$<$<OR:$<LINK_LANG_AND_ID:C,GNU>,$<LINK_LANG_AND_ID:CXX,GNU>>:-B${lld_folder}>")
endif()
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  # A run must be the same as on x86-64, where char is signed. Every Arm server has the CRC32 instructions.
  add_compile_options(-fsigned-char -march=armv8-a+crc)
endif()
add_compile_definitions(_FILE_OFFSET_BITS=64)
include_directories(${wavetank_SOURCE_DIR})

if(SKBUILD OR NOT PROJECT_IS_TOP_LEVEL)
  # `./dev` does not choose the number of jobs here, and Ninja would look only at the cores.
  cmake_host_system_information(RESULT free_mib QUERY AVAILABLE_PHYSICAL_MEMORY)
  math(EXPR depth "${free_mib} / 2560")
  if(depth LESS 1)
    set(depth 1)
  endif()
  set_property(GLOBAL APPEND PROPERTY JOB_POOLS wt_compile=${depth})
  set(CMAKE_JOB_POOL_COMPILE wt_compile)
endif()

find_program(WT_CCACHE ccache)
if(WT_CCACHE AND PROJECT_IS_TOP_LEVEL AND NOT EMSCRIPTEN AND NOT CMAKE_HOST_WIN32 AND NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
  # With its cache of inodes it does not hash a precompiled header again for each unit.
  # Huge pages for its heap save clang a tenth of its time.
  set(CMAKE_CXX_COMPILER_LAUNCHER env GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864
      CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime
      CCACHE_DEPEND=1 CCACHE_INODECACHE=1 CCACHE_BASEDIR=${wavetank_SOURCE_DIR} ${WT_CCACHE})
endif()

# wt_precompiled_header(name header [option…]): targets take it over with REUSE_FROM, and need the same options.
# Each is built only if a target asks for it.
file(CONFIGURE OUTPUT ${wavetank_BINARY_DIR}/pch/pch.cc CONTENT "// carrier of a precompiled header\n")
function(wt_precompiled_header name header)
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${wavetank_BINARY_DIR}/pch/pch.cc)
  target_precompile_headers(${name} PRIVATE ${wavetank_SOURCE_DIR}/cmake/${header})
  target_compile_options(${name} PRIVATE ${ARGN})
  target_link_libraries(${name} PRIVATE absl::status absl::statusor)
endfunction()
wt_precompiled_header(wt_pch pch.h)
wt_precompiled_header(wt_pch_broker pch_broker.h)
wt_precompiled_header(wt_pch_cluster ${cluster_header})
wt_precompiled_header(wt_pch_hot pch_broker.h ${WT_HOT_OPTIMISATION})
