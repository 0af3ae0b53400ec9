import { renderHook } from "@testing-library/react";
import { afterEach, expect, it, vi } from "vitest";
import { getKey } from "@/api/keys";
import { RequestError } from "@/api/request";
import { useLifetime } from "@/features/kv/useLifetime";

vi.mock("@/api/keys");
afterEach(() => void vi.useRealTimers());

it("asks again after an outage, but not after a refusal", async () => {
  vi.useFakeTimers();
  vi.mocked(getKey)
    .mockRejectedValueOnce(new RequestError("no leader", 503))
    .mockRejectedValue(new RequestError("key not found", 404));
  renderHook(() => useLifetime("k", 1));
  await vi.advanceTimersByTimeAsync(600_000);
  expect(getKey).toHaveBeenCalledTimes(2);
});
