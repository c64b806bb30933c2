// Code generated from sdk/typescript/console by `make generate`. DO NOT EDIT.
"use strict";(()=>{addEventListener("click",t=>{t.detail<2||!t.target.closest("button")||(t.preventDefault(),t.stopImmediatePropagation())},{capture:!0});addEventListener("keydown",t=>{t.repeat&&t.key==="Enter"&&!(t.target instanceof HTMLTextAreaElement)&&t.preventDefault()},{capture:!0});})();
