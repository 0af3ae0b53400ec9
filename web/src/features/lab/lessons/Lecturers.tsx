// Links for lecturers: to the current screen, to the teaching notes, and to the licence.
import type { Lesson } from "@/api/lessons";
import { CopyButton } from "@/components/CopyButton";
import { pathOf } from "@/features/lab/address/paths";
import { linkTo, type Place } from "@/features/lab/lessons/place";
import { TextLink } from "@/features/lab/lessons/Stage";
import { Menu, MenuItem } from "@/features/lab/Menu";

export function TeachingNotes() {
  const notes = pathOf("teaching");
  return (
    <p>
      The <TextLink href={notes}>notes for lecturers</TextLink> have the answers and a plan for each lesson. You may
      copy, change and teach the lessons under the <TextLink href={`${notes}#licence`}>MIT licence</TextLink>.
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
