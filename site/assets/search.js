// The search reads a leading hyphen as "without", and would find nothing for an option such as --max-disk.
document.addEventListener('input', ({ target }) => {
  if (target.matches('.md-search__input')) {
    target.value = target.value.replace(/(^|\s)--(?=\w)/g, '$1');
  }
}, true);
