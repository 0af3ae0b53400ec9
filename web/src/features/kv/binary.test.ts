import { expect, it } from "vitest";
import { describeBinary } from "@/features/kv/binary";

it.each([
  ["/w==", 1],
  ["/wA=", 2],
  ["/wAA", 3],
])("the size of %s is %i, without the padding", (base64, size) => {
  expect(describeBinary(base64)).toBe(`binary, ${size} B`);
});
