"""Tests which files tools/lint/new_files.py gives to the linters, in a repository without any commit."""

import contextlib
import pathlib
import subprocess
import sys
import tempfile
import unittest

from support import ROOT, main

sys.path.append(str(ROOT / "tools/lint"))
import new_files as lint


class SelectionTest(unittest.TestCase):
    def setUp(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))
        subprocess.run(["git", "init"], check=True, capture_output=True)
        self.write({"tools/lint/old_files.txt": "a/old.cc\na/old.h\n", "a/old.cc": "", "a/old.h": ""})

    def write(self, files):
        for name, text in files.items():
            pathlib.Path(name).parent.mkdir(parents=True, exist_ok=True)
            pathlib.Path(name).write_text(text)

    def units(self):
        return lint.translation_units(lint.new_files()["C++"])

    def test_language_follows_from_extension_or_first_line(self):
        self.write({"a/b.h": "", "a/ü b.go": "", "web/c.tsx": "", "tests/d.py": "", "notes": "use bash\n",
                    "run": "#!/bin/sh\n", "tool": "#!/usr/bin/env python3\n", "z": "#!/bin/zsh\n"})
        self.assertEqual(lint.new_files(), {"C++": ["a/b.h"], "Go": ["a/ü b.go"], "TypeScript": ["web/c.tsx"],
                                            "shell": ["run"], "Python": ["tests/d.py", "tool"],
                                            "typed Python": ["tool"]})

    def test_old_deleted_ignored_and_generated_files_are_left_out(self):
        self.write({".gitignore": "build\n", "build/a.cc": "", "web/dist/a.js": "", "gone.cc": "", "staged.cc": ""})
        subprocess.run(["git", "add", "."], check=True)
        pathlib.Path("gone.cc").unlink()
        self.assertEqual(lint.new_files(), {"C++": ["staged.cc"], "typed Python": []})

    def test_paths_limit_the_selection(self):
        self.write({"a/new.cc": "", "b/new.cc": ""})
        self.assertEqual(lint.new_files("a")["C++"], ["a/new.cc"])

    def test_header_of_a_new_source_file_needs_no_further_run(self):
        self.write({"a/new.h": "", "a/new.cc": '#include "a/new.h"\n\n', "a/old.cc": '#include "a/new.h"'})
        self.assertEqual(self.units(), ["a/new.cc"])

    def test_header_that_only_old_files_include_is_checked_through_them(self):
        self.write({"include/a/new.h": "", "a/old.h": "#include <a/new.h>", "a/old.cc": '#include "a/old.h"'})
        self.assertEqual(self.units(), ["a/old.cc"])

    def test_header_that_only_tests_include_is_checked_on_its_own(self):
        self.write({"a/new.h": "", "tests/new.cc": '#include "a/new.h"'})
        self.assertEqual(self.units(), ["tests/new.cc", "a/new.h"])

    def test_diagnostic_counts_only_in_a_new_file(self):
        self.assertTrue(lint.is_located_in(["a/new.h"], f"{pathlib.Path.cwd()}/b/../a/new.h:1:2: warning: x"))
        self.assertFalse(lint.is_located_in(["a/new.h"], "a/old.h:1:2: warning: x\na/new.h:3:4: note: y"))


if __name__ == "__main__":
    main()
