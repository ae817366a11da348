# The WebAssembly module bin/wavetank.wasm. It has no generated JavaScript: packages/node/wasm/engine.js loads it.

# These sources of the native program need no thread, socket or OpenSSL. refusals.cc stands in for their neighbours.
file(GLOB shared CONFIGURE_DEPENDS host/config/*.cc)
list(FILTER shared EXCLUDE REGEX "/key_(sets|stores|types)[.]cc$")
file(GLOB traffic CONFIGURE_DEPENDS check/traffic/*.cc)
list(APPEND shared ${traffic} check/oracle/habits.cc check/oracle/roles.cc check/oracle/sides.cc check/client_warnings.cc)
add_library(wt_shared STATIC ${shared} cli/replay_command.cc cli/serve_backlog.cc cli/serve_data.cc cli/serve_messages.cc
            cli/data_journal.cc cli/periodic_save.cc cli/serve_resume.cc cli/version.cc host/gateway/principal_rules.cc
            host/system/bare_load_note.cc host/system/data_files.cc host/system/environment.cc host/system/files.cc host/system/ip_address.cc
            host/system/file_kind.cc host/system/memory_sink.cc host/system/output_file.cc)
wt_unity_build(wt_shared)
wt_precompile(wt_shared cluster)
target_link_libraries(wt_shared PUBLIC wt_session_core)

# CLI11 takes long to compile, so the sources that include it are a unit of their own.
add_library(wt_arguments OBJECT cli/arguments.cc cli/data_arguments.cc wasm/refusals.cc)
wt_unity_build(wt_arguments)
wt_precompile(wt_arguments cluster)

add_executable(wavetank wasm/connections.cc wasm/crypto.cc wasm/exports.cc wasm/files.cc
               wasm/output_file.cc wasm/server.cc)
wt_unity_build(wavetank)
wt_precompile(wavetank cluster)
target_link_libraries(wavetank PRIVATE wt_arguments wt_shared md)
set_target_properties(wavetank PROPERTIES SUFFIX .wasm)
# From -O2 on, Emscripten runs Binaryen, whose version in conda-forge is too old for it.
target_link_options(wavetank PRIVATE -O1 --no-entry -fwasm-exceptions -sSUPPORT_LONGJMP=0 -sASSERTIONS=0
                    -sALLOW_MEMORY_GROWTH -sMAXIMUM_MEMORY=2GB -sINITIAL_HEAP=8MB -sSTACK_SIZE=8MB
                    -sAUTO_JS_LIBRARIES=0 -sAUTO_NATIVE_LIBRARIES=0 -sERROR_ON_UNDEFINED_SYMBOLS=0
                    -Wno-version-check LINKER:--stack-first,--strip-all,--compress-relocations)
