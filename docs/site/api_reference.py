"""Turns a public C++ header into a page of the API reference.

This is not a C++ parser. It relies on clang-format's layout, and on a comment directly above what it describes. It
leaves out private members and the bodies of functions.
"""

import html
import itertools
import re
import textwrap

OPENS_CLASS = re.compile(r"(?:class|struct) (\w+)[^;]*\{$")
BETWEEN_DECLARATIONS = re.compile(r"$|#|namespace |\}  // namespace|(class|struct) \w+;$|// ----")
NAME = re.compile(r"(?:using|concept|enum class|struct|class) (\w+)|(operator\W+?|~?\w+)(?=\(| = |;|\{)")


def reference_page(name, header):
    """Returns the Markdown page for the text `header`, which programs include as `name`."""
    lines = header.splitlines()
    introduction = list(itertools.takewhile(is_comment, lines))
    blocks = [f"# {name}", *prose(introduction), *scope(lines[len(introduction):], "")]
    return "\n\n".join(blocks) + "\n"


def is_comment(line):
    return line.lstrip().startswith("//")


def code_of(line):
    return re.sub(r'"(\\.|[^"\\])*"|//.*', "", line).strip()


def scope(lines, prefix, public=True):
    """Yields the Markdown blocks for the declarations of a namespace, or of the class that `prefix` names."""
    comment, group = [], []

    def flush():
        if group:
            named = NAME.search(" ".join(code_of(line) for line in without_template(group)))
            if named:
                yield heading(prefix, named[1] or named[2])
            yield fenced(group, "cpp")
        yield from prose(comment)
        comment.clear()
        group.clear()

    rest = iter(lines)
    for line in rest:
        text = line.strip()
        if text in ("public:", "protected:", "private:"):
            yield from flush()
            public = text == "public:"
        elif not public:
            if code_of(line):
                declaration(line, rest)
        elif text.startswith("#define "):
            group.append(text.removesuffix("\\").rstrip())
            while line.endswith("\\"):
                line = next(rest)
        elif BETWEEN_DECLARATIONS.match(text):
            yield from flush()
        elif is_comment(line):
            if group:
                yield from flush()
            comment.append(line)
        else:
            whole = declaration(line, rest)
            body = without_template(whole)
            opens = OPENS_CLASS.match(code_of(body[0]))
            if not opens or not any(map(is_comment, body)) and not any("private:" in one for one in body):
                if group and (opens or not prefix and (not comment or body[0].startswith("enum"))):
                    yield from flush()
                group.extend(whole if opens else without_body(whole))
                continue
            if group:
                yield from flush()
            yield heading(prefix, opens[1])
            yield fenced([*whole[:-len(body)], body[0].rpartition(" {")[0] + ";"], "cpp")
            yield from flush()
            yield from scope(body[1:-1], f"{prefix}{opens[1]}::", public=opens[0].startswith("struct"))
    yield from flush()


def declaration(first, rest):
    """Returns the lines of the declaration that begins with `first`, and takes them from the iterator `rest`."""
    lines, depth = [], 0
    for line in itertools.chain([first], rest):
        lines.append(line)
        code = code_of(line)
        depth += sum(map(code.count, "({")) - sum(map(code.count, ")}"))
        if depth == 0 and code.endswith((";", "}")):
            return lines
    raise ValueError(f"this declaration does not end: {first}")


def without_template(lines):
    return list(itertools.dropwhile(lambda line: line.lstrip().startswith(("template <", "requires ")), lines))


def without_body(lines):
    """Replaces the body of a function by a semicolon, if the body has lines of its own."""
    if code_of(lines[-1]) != "}":
        return lines
    opening = next(i for i, line in enumerate(lines) if line.endswith(" {"))
    return [*lines[:opening], lines[opening].removesuffix(" {") + ";"]


def heading(prefix, name):
    return f"{'###' if prefix else '##'} `{prefix}{name}`"


def fenced(lines, language):
    text = textwrap.dedent("\n".join(lines))
    return f"```{language}\n{text}\n```"


def prose(comment):
    """Yields the paragraphs of a comment. Indented lines are examples or tables, and keep their layout."""
    lines = [re.sub(r"^\s*// ?", "", line) for line in comment]
    for kind, run in itertools.groupby(lines, lambda line: "indented" if line.startswith("  ") else bool(line)):
        if kind == "indented":
            block = list(run)
            yield fenced(block, "cpp" if any(";" in line and "(" in line for line in block) else "text")
        elif kind:
            parts = re.split(r"(`[^`]*`)", "\n".join(run))
            yield "".join(part if part.startswith("`") else html.escape(part, quote=False) for part in parts)
