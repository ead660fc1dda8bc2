// Element factories, such as el.p({class: 'note'}, 'text', el.b(null, 'more')). Strings always become text nodes, never markup.
import {h} from './lib/preact/preact.module.js';

export {render} from './lib/preact/preact.module.js';

export const el = new Proxy({}, {
  get: (factories, name) => factories[name] ??= (props, ...children) => h(name, props, ...children),
});
