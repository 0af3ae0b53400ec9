# Adds what the engine needs to become a WebAssembly module. ABSEIL is the folder with Abseil's sources.

# Headers in lab/engine/wasi take precedence over the headers that they replace.
target_include_directories(engine_options BEFORE INTERFACE ${CMAKE_CURRENT_LIST_DIR})

# The compiler must see nlohmann's headers, but not the headers of the host's C library, which are next to them.
find_path(NLOHMANN_PARENT nlohmann/json.hpp PATHS /usr/include REQUIRED)
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/include)
file(CREATE_LINK ${NLOHMANN_PARENT}/nlohmann ${CMAKE_BINARY_DIR}/include/nlohmann SYMBOLIC)
target_include_directories(engine_options SYSTEM INTERFACE ${ABSEIL} ${CMAKE_BINARY_DIR}/include)
target_compile_definitions(engine_options INTERFACE _WASI_EMULATED_SIGNAL _WASI_EMULATED_MMAN JSON_NO_IO)

# abseil_part(<name> <file>…) compiles files of Abseil as one unit. The files are given without the extension .cc.
function(abseil_part name)
  list(TRANSFORM ARGN REPLACE "(.+)" "${ABSEIL}/absl/\\1.cc")
  engine_part(abseil_${name} ${ARGN})
  target_compile_options(abseil_${name} PRIVATE -w)
endfunction()

abseil_part(cord strings/cord strings/cord_analysis strings/cord_buffer strings/internal/cord_internal
            strings/internal/cord_rep_btree strings/internal/cord_rep_btree_navigator
            strings/internal/cord_rep_btree_reader strings/internal/cord_rep_consume strings/internal/cord_rep_crc
            strings/internal/cord_rep_ring strings/internal/cordz_functions strings/internal/cordz_handle
            strings/internal/cordz_info profiling/internal/exponential_biased)
abseil_part(format strings/internal/str_format/arg strings/internal/str_format/bind
            strings/internal/str_format/extension strings/internal/str_format/float_conversion
            strings/internal/str_format/output strings/internal/str_format/parser)
abseil_part(parse strings/internal/charconv_parse)
abseil_part(strings strings/ascii strings/charconv strings/escaping strings/match strings/numbers strings/str_cat
            strings/str_replace strings/str_split strings/string_view strings/substitute
            strings/internal/charconv_bigint strings/internal/escaping strings/internal/memutil strings/internal/utf8)
abseil_part(containers container/internal/raw_hash_set hash/internal/city hash/internal/hash
            hash/internal/low_level_hash status/status status/status_payload_printer status/statusor
            types/bad_optional_access types/bad_variant_access)
abseil_part(base base/internal/raw_logging base/internal/spinlock base/internal/spinlock_wait
            base/internal/throw_delegate base/internal/cycleclock base/internal/strerror numeric/int128)
engine_part(replacements lab/engine/hashes.cc lab/engine/wasi/replacements.cc)

# The lab's own code mostly handles text and JSON, so size matters more there than speed.
target_compile_options(lab PRIVATE -Oz)

# The module's memory can grow to 512 MiB. The stack comes first, so that an overflow traps and overwrites no data.
math(EXPR max_memory "512 << 20")
math(EXPR stack_size "1 << 20")
target_link_options(engine PRIVATE LINKER:--max-memory=${max_memory},--stack-first,-z,stack-size=${stack_size},--strip-all)
