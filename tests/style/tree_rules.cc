// Style rules that need all source files at once (CheckTogether). Type names must be unique, and no expression may
// generate two random numbers in an unspecified order.
#include <algorithm>
#include <cctype>
#include <map>
#include <regex>
#include <set>

#include "tests/style/source_rules.h"

namespace raftly::style {
namespace {

size_t LineAt(std::string_view code, size_t at) {
  return 1 + static_cast<size_t>(std::count(code.begin(), code.begin() + static_cast<std::ptrdiff_t>(at), '\n'));
}

// Returns `text` with these parts replaced by spaces: comments, preprocessor lines, and the contents of literals.
std::string ParsableCode(std::string_view text) {
  static const std::regex preprocessor(R"((^|\n)[ ]*#([^\n]*\\\n)*[^\n]*)");
  std::string code = CodeOf(text);
  for (auto it = std::sregex_iterator(code.begin(), code.end(), preprocessor); it != std::sregex_iterator(); ++it) {
    std::replace_if(
        code.begin() + it->position(), code.begin() + it->position() + it->length(), [](char c) { return c != '\n'; },
        ' ');
  }
  return code;
}

// ---- Type names ----------------------------------------------------------------------------------------------------

struct TypeDefinition {
  std::string path;
  size_t line;
};

// Adds to `types` each type that `code` defines directly in a named namespace. Skips anonymous namespaces, because
// their types cannot clash with those of other files.
void FindTypes(const std::string& path, std::string_view code,
               std::map<std::string, std::vector<TypeDefinition>>& types) {
  static const std::regex opens_namespace(R"(\bnamespace\s+([\w:]+)\s*$)");
  static const std::regex opens_type(
      R"(\b(?:struct|class|union|enum)\s+(?:\w+(?:\([^)]*\))?\s+)*?(\w+)(?:\s+final)?\s*(?::[^:][^;]*)?$)");
  // One element for each open brace. It is the namespace's name, or "" if the brace opens anything else.
  std::vector<std::string> scopes;
  std::string head;  // the code since the last brace or semicolon
  for (size_t at = 0; at < code.size(); ++at) {
    if (code[at] == '{') {
      std::smatch match;
      if (std::regex_search(head, match, opens_namespace)) {
        scopes.push_back(match[1].str() + "::");
      } else {
        const bool is_shared =
            std::none_of(scopes.begin(), scopes.end(), [](const auto& name) { return name.empty(); });
        if (is_shared && std::regex_search(head, match, opens_type)) {
          std::string name;
          for (const std::string& scope : scopes) name += scope;
          types[name + match[1].str()].push_back({path, LineAt(code, at)});
        }
        scopes.emplace_back();
      }
    } else if (code[at] == '}' && !scopes.empty()) {
      scopes.pop_back();
    }
    const bool ends = code[at] == '{' || code[at] == '}' || code[at] == ';';
    head = ends ? std::string() : std::move(head) + code[at];
  }
}

void CheckTypeNames(const std::map<std::string, std::vector<TypeDefinition>>& types,
                    std::vector<Violation>& violations) {
  for (const auto& [name, definitions] : types) {
    for (size_t i = 1; i < definitions.size(); ++i) {
      violations.push_back({definitions[i].path, definitions[i].line,
                            name + " is also defined in " + definitions[0].path + ":" +
                                std::to_string(definitions[0].line) +
                                ", which is undefined behaviour once both are in one program"});
    }
  }
}

// ---- Random draws --------------------------------------------------------------------------------------------------

// Finds expressions such as F(random(), random()), whose result depends on the compiler's order of evaluation. In this
// class, a "draw" is a call that generates a random number, with Random (include/raftly/sim/random.h) or a standard
// engine. Calling a function that contains a draw is a draw, too.
class DrawFinder {
 public:
  // The set `drawing` names the functions known to generate random numbers. Find() adds those that `code` defines.
  DrawFinder(std::string_view code, std::set<std::string>& drawing) : code_(code), drawing_(drawing) {}

  // Returns the offsets of the calls that generate random numbers in an unspecified order.
  std::vector<size_t> Find() {
    while (at_ < code_.size()) Scan('\0');
    return std::move(found_);
  }

 private:
  struct Part {
    bool draws = false;
    bool is_code = false;  // true if the scanned text is a block of statements, and not an initializer list
  };

  // Scans for calls that generate random numbers, up to the closing bracket `close` or the end of the code.
  Part Scan(char close) {
    Part part;
    // Whether a random number was generated since the last token that fixes the order of evaluation, such as ; or &&.
    bool drawn = false;
    // True while we scan a call chain like A().B() that has already generated a random number. A second random number
    // in the same chain is no style violation, because C++ defines the order of chained calls.
    bool object = false;
    // The last name that was followed by "(...)". If "{...}" comes next, this is the function being defined.
    std::string function;
    const auto draw = [&](size_t at) {
      if (drawn && !object) found_.push_back(at);
      drawn = object = part.draws = true;
    };
    while (at_ < code_.size()) {
      const size_t begin = at_;
      const char c = code_[at_++];
      if (std::isalpha(static_cast<unsigned char>(c)) != 0 || c == '_') {
        while (at_ < code_.size() && IsWord(code_[at_])) ++at_;
        const std::string word(code_.substr(begin, at_ - begin));
        if (Next() != '(') continue;
        at_ = code_.find('(', at_) + 1;
        const bool has_arguments = Next() != ')';
        const bool draws_inside = Scan(')').draws;
        if (word == "if" || word == "for" || word == "while" || word == "switch") {
          part.draws |= draws_inside;
          drawn = false;
          continue;
        }
        function = word;
        if (draws_inside || IsDraw(word, begin, has_arguments)) draw(begin);
      } else if (c == '(' || c == '[') {
        function.clear();
        if (Scan(c == '(' ? ')' : ']').draws) draw(begin);
      } else if (c == '{') {
        const bool is_body = Previous(begin) == ')';  // a brace after ')' opens a block of code, even if it is empty
        Part inside = Scan('}');
        inside.is_code |= is_body;
        if (!inside.is_code) {
          if (inside.draws) draw(begin);
          continue;
        }
        // Ignore random draws inside a lambda argument, as in f([&] { random.Below(5); }). The lambda runs later, so
        // its draws do not depend on the order in which the arguments of f are evaluated.
        if (close == ')') continue;
        if (inside.draws && !function.empty()) drawing_.insert(function);
        function.clear();
        part.draws |= inside.draws;
        part.is_code = true;
        drawn = false;
      } else if (c == close) {
        break;
      } else if (std::isspace(static_cast<unsigned char>(c)) == 0 && c != '.' && !IsArrow(begin)) {
        object = false;
        if (c == ';' || c == '?' || (c == ',' && close != ')') || IsAndOrColon(begin)) drawn = false;
        if (c == ';') function.clear();
        part.is_code |= c == ';';
      }
    }
    return part;
  }

  static bool IsWord(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }

  // Returns the next character that is not a space.
  char Next() const {
    const size_t next = code_.find_first_not_of(" \n", at_);
    return next == std::string_view::npos ? '\0' : code_[next];
  }

  // Returns the last character before `at` that is not a space.
  char Previous(size_t at) const {
    const size_t last = at == 0 ? std::string_view::npos : code_.find_last_not_of(" \n", at - 1);
    return last == std::string_view::npos ? '\0' : code_[last];
  }

  bool IsArrow(size_t at) const { return code_.substr(at, 2) == "->" || (at > 0 && code_.substr(at - 1, 2) == "->"); }

  // Whether the character at offset `at` belongs to one of the tokens "&&", "||" and ":". "::" does not count.
  bool IsAndOrColon(size_t at) const {
    const char c = code_[at];
    const bool doubled = (at + 1 < code_.size() && code_[at + 1] == c) || (at > 0 && code_[at - 1] == c);
    return c == ':' ? !doubled : (c == '&' || c == '|') && doubled;
  }

  // Returns whether the function call that was just scanned generates a random number. `word` is the function's name,
  // and `begin` is the name's offset in the source text. The scanner must already be past the call's closing ')'.
  bool IsDraw(const std::string& word, size_t begin, bool has_arguments) const {
    const bool of_object = begin > 0 && (code_[begin - 1] == '.' || code_[begin - 1] == '>');
    if (of_object) return word == "Below" || word == "Between" || word == "Chance";
    // Count `random()` only if no '.' follows. In `random().Below(2)`, it is just a getter for the generator.
    if (word == "random" || word == "random_") return !has_arguments && Next() != '.';
    return drawing_.contains(word);
  }

  const std::string_view code_;
  std::set<std::string>& drawing_;
  size_t at_ = 0;
  std::vector<size_t> found_;
};

// Returns the path without its extension, so that a header and its source file are analyzed as one unit.
std::string UnitOf(const std::string& path) { return path.substr(0, path.rfind('.')); }

void CheckDraws(const std::vector<std::pair<std::string, std::string>>& files, std::vector<Violation>& violations) {
  std::map<std::string, std::set<std::string>> drawing;
  // A function can generate random numbers indirectly, by calling another one. Repeat the search until it finds no new
  // such functions.
  for (size_t before = 1, known = 0; before != known;) {
    before = known;
    known = 0;
    for (const auto& [path, code] : files) DrawFinder(code, drawing[UnitOf(path)]).Find();
    for (const auto& [unit, functions] : drawing) known += functions.size();
  }
  for (const auto& [path, code] : files) {
    for (const size_t at : DrawFinder(code, drawing[UnitOf(path)]).Find()) {
      violations.push_back({path, LineAt(code, at),
                            "a second random draw in one expression: the order depends on the compiler, so equal seeds "
                            "could give different runs; draw one number per statement"});
    }
  }
}

}  // namespace

std::vector<Violation> CheckTogether(const std::vector<Source>& sources) {
  std::vector<std::pair<std::string, std::string>> files;  // each file's path and its code
  files.reserve(sources.size());
  for (const Source& source : sources) files.emplace_back(source.path, ParsableCode(source.text));
  std::vector<Violation> violations;
  std::map<std::string, std::vector<TypeDefinition>> types;
  for (const auto& [path, code] : files) FindTypes(path, code, types);
  CheckTypeNames(types, violations);
  CheckDraws(files, violations);
  return violations;
}

}  // namespace raftly::style
