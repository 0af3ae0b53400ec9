// The layout that the screens and exercises of a lesson share, and the controls that they use.
import type { AnchorHTMLAttributes, ReactNode } from "react";
import { classNames } from "@/components/classNames";

// Puts the picture beside the text. A narrow window shows the picture first, unless `textFirst` is set.
export function Stage({
  picture,
  textFirst,
  children,
}: {
  picture: ReactNode;
  textFirst?: boolean;
  children: ReactNode;
}) {
  return (
    <div className="mx-auto grid w-full max-w-[84rem] grid-cols-1 gap-x-12 gap-y-4 px-4 py-3 wide:grid-cols-[minmax(0,3fr)_minmax(0,2fr)] wide:px-8 tall:wide:pt-10">
      <div className="flex flex-col gap-4 text-base leading-relaxed wide:pt-4 wide:text-lg">{children}</div>
      <div className={textFirst ? "wide:order-first" : "order-first self-start wide:sticky wide:top-3"}>{picture}</div>
    </div>
  );
}

const BIG = "inline-flex items-center justify-center gap-2 rounded-xl border-2 px-5 py-2 text-base font-semibold";
export const PRIMARY = `${BIG} border-accent bg-accent text-panel hover:opacity-90 aria-disabled:cursor-default! aria-disabled:opacity-40`;
export const SECONDARY = `${BIG} border-line hover:border-muted aria-disabled:cursor-default! aria-disabled:opacity-40`;

export const TextLink = ({ className, ...rest }: AnchorHTMLAttributes<HTMLAnchorElement>) => (
  <a className={classNames("text-accent underline", className)} {...rest} />
);
