"""Checks the API reference that the documentation site generates from the public headers."""

import re
import sys
import unittest

from support import ROOT, main

sys.path.append(str(ROOT / "docs/site"))
from api_reference import reference_page

HEADER = """\
// A <small> header.
//
//   Box().Open();
#pragma once

namespace raftly {

// Holds things.
class Box {
 public:
  // Opens the box.
  template <class Key>
  bool Open(Key key) {
    return Fits(key);
  }

 private:
  // A secret.
  int code_ = 0;
};

}  // namespace raftly
"""

PAGE = """\
# raftly/box.h

A &lt;small&gt; header.

```cpp
Box().Open();
```

## `Box`

```cpp
class Box;
```

Holds things.

### `Box::Open`

```cpp
template <class Key>
bool Open(Key key);
```

Opens the box.
"""


def page_of(name):
    return reference_page(name, (ROOT / "include" / name).read_text())


class ApiReferenceTest(unittest.TestCase):
    def test_page_has_public_declarations_and_their_comments_only(self):
        self.assertEqual(reference_page("raftly/box.h", HEADER), PAGE)

    def test_every_public_type_has_a_heading(self):
        for header in (ROOT / "include").rglob("*.h"):
            page = page_of(header.relative_to(ROOT / "include"))
            for name in re.findall(r"^(?:class|struct|enum class) (\w+).*\{$", header.read_text(), re.M):
                self.assertIn(f"\n## `{name}`\n", page, header)

    def test_every_method_of_the_node_has_a_heading(self):
        public = (ROOT / "include/raftly/node.h").read_text().partition(" private:")[0]
        methods = set(re.findall(r"^  (?:virtual|static|auto) .*?\b(?<!~)(\w+)\(", public, re.M))
        self.assertLessEqual({"Start", "Propose", "Read"}, methods)
        for method in methods:
            self.assertIn(f"\n### `Node::{method}`\n", page_of("raftly/node.h"))


if __name__ == "__main__":
    main()
