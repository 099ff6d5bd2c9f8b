// Keeps the command in a form equal to what the form would submit. Each field with data-flag adds
// that flag. A typed confirmation has none, so that the CLI asks for it.
(() => {
  "use strict";
  const quote = (word) => /^[\w./:,@+-]+$/.test(word) ? word : "'" + word.replaceAll("'", "'\\''") + "'";

  // Returns null if the flag is to be omitted.
  function argumentOf(field) {
    switch (field.type) {
      case "checkbox": return field.checked ? null : field.dataset.cleared;
      case "radio": return field.checked ? field.value : null;
      case "datetime-local":
        // A partly typed time has no value, but must not mean "now". The CLI rejects this word.
        if (field.validity.badInput) return "INCOMPLETE";
        return field.value ? field.value + "Z" : null;
      default: return field.value;
    }
  }

  function showCommands(within) {
    for (const cli of within.querySelectorAll("form [data-command]")) {
      let line = cli.dataset.command;
      for (const field of cli.closest("form").querySelectorAll("[data-flag]")) {
        const argument = argumentOf(field);
        if (argument !== null) line += ` ${field.dataset.flag} ${quote(argument)}`;
      }
      const code = cli.querySelector("code");
      if (code.textContent !== line) code.textContent = line; // an assignment would clear a selection
      cli.hidden = false;
    }
  }

  // A partly typed time fires no input event. Capturing a click runs before the Copy button does.
  for (const type of ["input", "change", "keyup", "click"]) addEventListener(type, () => showCommands(document), true);
  addEventListener("pageshow", () => setTimeout(showCommands, 0, document)); // the browser may restore fields
  document.addEventListener("migrator:fetched", ({ detail }) => showCommands(detail));
  showCommands(document);
})();
