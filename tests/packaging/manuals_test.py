"""Checks the man pages and the shell completion that the build generates from the help texts."""

import gzip
import pathlib
import re
import shutil
import tempfile
import unittest

from support import TIMEOUT, main, program, run

MANUALS = program("raftly-server").parents[1] / "packaging"
PROGRAMS = ("raftly-server", "raftly-client", "raftly-lab")

# Each case is a command line, and the words that the shell must offer at its end.
COMPLETIONS = {
    "raftly-server -tls-c": {"-tls-ca", "-tls-cert"},
    "raftly-server -id ": set(),
    "raftly-client ve": {"verify"},
    "raftly-client he": {"health", "help"},
    "raftly-client -deadline 5 localhost:8001 le": {"leader", "lease"},
    "raftly-client localhost:8001 member re": {"remove", "replace"},
    "raftly-client localhost:8001 put key value -if": {"-if-absent", "-if-version"},
    "raftly-client localhost:8001 get key -if": set(),
    "raftly-lab sh": {"show", "shrink"},
    "raftly-lab run --p": {"--progress"},
}

BASH = """source "$1"; read -ra COMP_WORDS <<<"$2."; COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
compopt() { echo "$2"; }
"_${COMP_WORDS[0]}" "${COMP_WORDS[0]}" "${COMP_WORDS[-1]%.}"; echo "${COMPREPLY[@]}"
"""

# This zsh script replaces the functions of zsh's completion system with stubs, because the real ones need a terminal.
ZSH = """words=(${=2}.); CURRENT=$#words; PREFIX=${words[-1]%.}
_describe() { print -l -- ${(M)${(P)2}:#$PREFIX*} | cut -d: -f1 }
_files() { print default }
complete() { source $1 }
complete $1
"""


def complete(shell, line):
    script = {"bash": BASH, "zsh": ZSH}[shell]
    return set(run(shell, "-c", script, shell, MANUALS / f"{line.split()[0]}.{shell}", line, timeout=TIMEOUT).split())


class ManualsTest(unittest.TestCase):
    def test_man_page_contains_every_word_of_the_help_text_in_order(self):
        for name in PROGRAMS:
            page = gzip.decompress((MANUALS / f"{name}.1.gz").read_bytes()).decode()
            words = iter(re.sub(r"\\&|\\f[BR]", "", page).replace("\\-", "-").replace("\\e", "\\").split())
            help_text = re.sub(r"^(example:|usage:|exit status$)", "", run(program(name), "--help"), flags=re.M)
            self.assertEqual([word for word in help_text.split() if word not in words], [], name)

    def test_every_page_of_the_manual_that_a_program_names_is_installed(self):
        named = {page.decode() for name in PROGRAMS
                 for page in re.findall(rb"(?<![/\w])docs/[a-z/_-]+\.md", program(name).read_bytes())}
        self.assertIn("docs/operations/recovery.md", named)
        with tempfile.TemporaryDirectory() as prefix:
            run("cmake", "-DCMAKE_INSTALL_COMPONENT=manuals", f"-DCMAKE_INSTALL_PREFIX={prefix}", "-P",
                MANUALS / "cmake_install.cmake")
            self.assertEqual([page for page in named if not pathlib.Path(prefix, "share/doc/raftly", page).exists()], [])

    def test_no_heading_of_a_man_page_is_repeated(self):
        for name in PROGRAMS:
            headings = re.findall(r"^\.SH .*", gzip.decompress((MANUALS / f"{name}.1.gz").read_bytes()).decode(), re.M)
            self.assertEqual(sorted(headings), sorted(set(headings)), name)

    def test_every_flag_of_the_server_has_an_entry_and_is_completed(self):
        flags = set(re.findall(r"^  (-[a-z-]+)", run(program("raftly-server"), "-h"), re.M))
        page = gzip.decompress((MANUALS / "raftly-server.1.gz").read_bytes()).decode().replace("\\-", "-")
        self.assertIn("-id", flags)
        self.assertEqual(set(re.findall(r"^\\fB\\&(-[a-z-]+)", page, re.M)), flags)
        self.assertLessEqual(flags, complete("bash", "raftly-server -"))

    def check_completions(self, shell):
        for line, words in COMPLETIONS.items():
            self.assertEqual(complete(shell, line), words, line)
        for line in ("raftly-server -tokens ", "raftly-client verify ", "raftly-client :8001 backup "):
            self.assertEqual(complete(shell, line), {"default"}, f"'{line}' must complete file names")

    def test_bash_completes_flags_commands_and_files(self):
        self.check_completions("bash")

    @unittest.skipUnless(shutil.which("zsh"), "zsh is not installed")
    def test_zsh_completes_flags_commands_and_files(self):
        self.check_completions("zsh")


if __name__ == "__main__":
    main()
