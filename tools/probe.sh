# shellcheck shell=sh
# Asks pkg-config and the compiler which libraries are present. Sourced by
# tools/deps.sh and tools/libraries.sh.
: "${CC:=gcc}" "${CLANG:=clang-22}" "${CLANG_FORMAT:=clang-format-22}"
: "${PKG_CONFIG:=pkg-config}" "${CPPFLAGS:=}" "${CFLAGS:=}" "${LDFLAGS:=}"

# compiler <argument...>: reads C from standard input. The variables may contain
# shell quoting, as they may in a recipe.
compiler() {
    eval "$CC $CPPFLAGS $CFLAGS -w -x c - $LDFLAGS"' "$@"' >/dev/null 2>&1
}

has_header() {
    echo "#include <$1>" | compiler -E
}

# links <header> <function> <flags>
links() (
    program=$(mktemp) || exit 2
    trap 'rm -f "$program"' EXIT
    printf '#include <%s>\nvoid *volatile f = %s;\nint main(void) { return !f; }\n' \
        "$1" "$2" | eval 'compiler -o "$program"' "$3"
)

# cflags_of <module>
cflags_of() {
    $PKG_CONFIG --cflags "$1" 2>/dev/null || true
}

# libs_of <module> <flags to use if pkg-config does not know it>
libs_of() {
    $PKG_CONFIG --libs "$1" 2>/dev/null || echo "$2"
}

targets_x86() {
    { $CC -dumpmachine 2>/dev/null || uname -m; } | grep -q ^x86_64
}

# Zydis 3 lacks this function, and so counts as absent.
has_zydis() {
    links Zydis/Zydis.h ZydisDecoderDecodeInstruction \
        "$(cflags_of zydis) $(libs_of zydis -lZydis)"
}
