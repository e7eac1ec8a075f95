/**
 * Loads the page anew when a part of it has not come, as happens on a thin line: without that part nothing else would notice.
 * The node sends this script within the document.
 */
{
  const REST_MILLIS = 2_000;

  const again = async () => {
    const answer = await fetch('/').catch(() => undefined);
    if (answer?.ok) location.reload();
    else setTimeout(again, REST_MILLIS);
  };

  let failed = false;
  const notice = (/** @type {Event} */ event) => {
    // Errors of scripts that run have the window as their target.
    if (failed || !(event.target instanceof HTMLScriptElement || event.target instanceof HTMLLinkElement)) return;
    failed = true;
    setTimeout(again, REST_MILLIS);
  };
  window.addEventListener('error', notice, true);
}
