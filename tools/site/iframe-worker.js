// A page that is opened from a file may not start a web worker, which the search is. This runs it in a hidden frame.
/* global document, location */
/// <reference lib="dom" />
if (location.protocol === 'file:') {
  globalThis.Worker = class extends EventTarget {
    /** @param {string | URL} script */
    constructor(script) {
      super();
      const frame = document.createElement('iframe');
      frame.hidden = true;
      document.body.append(frame);
      this.scope = /** @type {Window} */ (frame.contentWindow);
      this.scope.postMessage = (/** @type {unknown} */ data) => this.dispatchEvent(new MessageEvent('message', {data}));
      const element = this.scope.document.createElement('script');
      element.src = String(script);
      this.loaded = new Promise(resolve => element.addEventListener('load', resolve));
      this.scope.document.head.append(element);
    }

    /** @param {unknown} data */
    async postMessage(data) {
      await this.loaded;
      this.scope.dispatchEvent(new MessageEvent('message', {data}));
    }

    terminate() {
      this.scope.frameElement?.remove();
    }

    onmessage = null;
    onmessageerror = null;
    onerror = null;
  };
}
