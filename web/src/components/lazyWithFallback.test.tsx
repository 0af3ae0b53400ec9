import { screen } from "@testing-library/react";
import { Suspense } from "react";
import { expect, it } from "vitest";
import { lazyWithFallback } from "@/components/lazyWithFallback";
import { renderWith } from "@/test/fixtures";

it("renders the component once it has loaded", async () => {
  const Tab = lazyWithFallback(() => Promise.resolve(({ name }: { name: string }) => <p>{name}</p>));
  renderWith(
    <Suspense>
      <Tab name="here" />
    </Suspense>,
  );
  expect(await screen.findByText("here")).toBeInTheDocument();
});

it("shows an error in place of a component that fails to load, and keeps the rest of the page", async () => {
  const Tab = lazyWithFallback(() => Promise.reject<() => null>(new TypeError("gone")));
  renderWith(
    <>
      <p>the rest</p>
      <Suspense>
        <Tab />
      </Suspense>
    </>,
  );
  expect(await screen.findByRole("alert")).toHaveTextContent("could not be loaded");
  expect(screen.getByRole("button", { name: "Reload page" })).toBeEnabled();
  expect(screen.getByText("the rest")).toBeInTheDocument();
});
