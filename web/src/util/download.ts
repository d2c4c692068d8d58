/** Downloads `text` as a file. */
export function download(name: string, text: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/octet-stream" }));
  link.download = name.replace(/[^\p{L}\p{N}._-]+/gu, "-");
  link.click();
  // There is no event for the end of the download.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
