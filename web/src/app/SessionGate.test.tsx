import { act, fireEvent, render, screen } from "@testing-library/react";
import { expect, it, vi } from "vitest";
import { SessionGate } from "@/app/SessionGate";
import { SessionMark } from "@/app/SessionMark";

const OPEN = { required: false, name: "", roles: [], encrypted: false };
const CLOSED = { ...OPEN, required: true };

function serve(...answers: [number, unknown][]) {
  const fetched = vi.fn(() => {
    const [status, body] = answers.length > 1 ? answers.shift()! : answers[0]!;
    return Promise.resolve(new Response(JSON.stringify(body), { status }));
  });
  vi.stubGlobal("fetch", fetched);
  return fetched;
}

const renderGate = () =>
  act(async () => {
    render(
      <SessionGate>
        <p>inside</p>
        <SessionMark />
      </SessionGate>,
    );
  });

it("shows the page if no token is required", async () => {
  serve([200, OPEN]);
  await renderGate();
  expect(screen.getByText("inside")).toBeInTheDocument();
});

it("asks for a token first, sends it, and clears the field", async () => {
  const fetched = serve(
    [200, CLOSED],
    [401, { error: "invalid token" }],
    [200, { ...CLOSED, name: "ann", roles: ["read"] }],
  );
  await renderGate();
  expect(screen.queryByText("inside")).toBeNull();
  const begin = async (token: string) => {
    fireEvent.change(screen.getByLabelText("Token"), { target: { value: token } });
    await act(async () => fireEvent.click(screen.getByRole("button", { name: "Log in" })));
  };
  await begin("wrong");
  expect(screen.getByRole("alert")).toHaveTextContent("invalid token");
  expect(screen.getByLabelText("Token")).toHaveValue("");
  expect(screen.queryByText("inside")).toBeNull();
  await begin("right");
  expect(fetched).toHaveBeenCalledWith(
    "/api/session",
    expect.objectContaining({ method: "POST", body: '{"token":"right"}' }),
  );
  expect(screen.getByText("inside")).toBeInTheDocument();
  expect(screen.getByRole("button", { name: "Log out (ann)" })).toBeInTheDocument();
});
