// Links for lecturers: to the current screen, to the teaching notes, and to the licence.
import notes from "@docs/teaching.md?url&no-inline";
import { host } from "@/api/engine";
import type { Lesson } from "@/api/lessons";
import { PATH_PREFIX } from "@/api/pathPrefix";
import { CopyButton } from "@/features/lab/CopyButton";
import { linkTo, type Place } from "@/features/lab/lessons/place";
import { TextLink } from "@/features/lab/lessons/Stage";
import { Menu, MenuItem } from "@/features/lab/Menu";

// Only the static site contains the documentation. A server offers the notes as plain text.
const NOTES = host === "site" ? `${PATH_PREFIX}/manual/docs/teaching.html` : notes;

export function TeachingNotes() {
  return (
    <p>
      The <TextLink href={NOTES}>notes for lecturers</TextLink> have the answers and a plan for each lesson. You may
      copy, change and teach the lessons under the <TextLink href={`${NOTES}#licence`}>MIT licence</TextLink>.
    </p>
  );
}

export function ShareMenu({ lesson, place }: { lesson: Lesson; place: Place }) {
  const link = (covered: boolean) => async () => new URL(linkTo(lesson, place, covered), location.href).href;
  return (
    <Menu title="Share">
      <ul className="mb-3 flex flex-col gap-2.5">
        <MenuItem words="Opens the lesson at this place.">
          <CopyButton text={link(false)}>Copy the link</CopyButton>
        </MenuItem>
        <MenuItem words="Covers all answers, even in a browser that has answered before. It cannot keep them secret: anybody can uncover them.">
          <CopyButton text={link(true)}>Copy for a class</CopyButton>
        </MenuItem>
      </ul>
      <TeachingNotes />
    </Menu>
  );
}
