// The console's main script. The server renders the pages; this adds what only a browser can do: keep a key, sign
// with it, and follow changes. It finds its work by data- attributes, and only ever inserts users' text as text.
import { setUpDesk } from "./desk.js";
import { all } from "./dom.js";
import { enableSignedForms, handleSignedForms, preventSecondClicks, restoreAddress } from "./forms.js";
import { setUpImportPage } from "./import.js";
import { setUpUndo } from "./import-signing.js";
import { setUpKeyPage } from "./key.js";
import { followChanges } from "./live.js";
import { setUpNames } from "./names.js";
import { showNotes } from "./notes.js";
import { loadSigners, offerToSigners } from "./signers.js";
import { setUpSums } from "./sums.js";
import { setUpTable } from "./table.js";

function enhance(): void {
  offerToSigners();
  if (isSecureContext) enableSignedForms();
  else for (const note of all("[data-insecure]")) note.hidden = false;
}

restoreAddress();
preventSecondClicks();
showNotes();
handleSignedForms();
setUpImportPage();
setUpUndo();
setUpNames();
followChanges(enhance);
setUpDesk();
setUpTable();
setUpSums();
// A browser that refuses to store keys has none.
if (isSecureContext && document.querySelector("[data-signers], [name=signers]")) await loadSigners().catch(() => {});
enhance();
if (isSecureContext) await setUpKeyPage();
document.documentElement.dataset.ready = "";
