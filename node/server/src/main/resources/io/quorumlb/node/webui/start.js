/**
 * Reloads the page when a script or style sheet fails to load, as happens on a poor link. No other code would be running to notice.
 * The node inlines this script in the document.
 */
{
  const RETRY_MILLIS = 2_000;

  const retry = async () => {
    const response = await fetch('/').catch(() => undefined);
    if (response?.ok) location.reload();
    else setTimeout(retry, RETRY_MILLIS);
  };

  let failed = false;
  const onError = (/** @type {Event} */ event) => {
    // Runtime errors have the window as their target.
    if (failed || !(event.target instanceof HTMLScriptElement || event.target instanceof HTMLLinkElement)) return;
    failed = true;
    setTimeout(retry, RETRY_MILLIS);
  };
  window.addEventListener('error', onError, true);
}
