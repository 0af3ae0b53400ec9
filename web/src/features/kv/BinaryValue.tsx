import { Button } from "@/components/Button";
import { download } from "@/components/download";
import { decodeBase64, describeBinary } from "@/features/kv/binary";

// Shows the size of a value that is not UTF-8, and offers it as a file. The file contains the version that the page
// shows, even if the key has changed since.
export function BinaryValue({ name, base64 }: { name: string; base64: string }) {
  const save = () =>
    download(name.split("/").at(-1) || "value", new Blob([decodeBase64(base64)], { type: "application/octet-stream" }));
  return (
    <p className="flex flex-wrap items-center gap-2">
      <i className="font-mono">{describeBinary(base64)}</i>
      <Button small onClick={save}>
        Download
      </Button>
    </p>
  );
}
