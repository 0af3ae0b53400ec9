// The search reads "-join" as "pages without the word join", but readers mean the flag. So remove such dashes.
document.querySelector(".md-search__input").addEventListener("input", ({ target }) => {
  const query = target.value.replace(/(^|\s)-+(?=\w)/g, "$1");
  if (query !== target.value) target.value = query;
});
