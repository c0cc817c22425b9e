// Builds elements. Strings always become text nodes, never markup.

export const byId = (id) => document.getElementById(id);

/** Creates an element from a tag with optional classes, such as "span.muted". */
export function element(selector, ...children) {
  const [tag, ...classes] = selector.split('.');
  const node = document.createElement(tag);
  if (classes.length > 0) {
    node.classList.add(...classes);
  }
  node.append(...children);
  return node;
}

/** Replaces only the nodes that differ, so that a selection and the scroll position survive an update. */
export function update(parent, ...children) {
  const current = [...parent.childNodes];
  current.slice(children.length).forEach((node) => node.remove());
  children.forEach((child, i) => {
    const next = typeof child === 'string' ? document.createTextNode(child) : child;
    if (i >= current.length) {
      parent.append(next);
    } else if (current[i].cloneNode().isEqualNode(next.cloneNode())) {
      update(current[i], ...next.childNodes);
    } else {
      current[i].replaceWith(next);
    }
  });
}
