// A menu with the ways to pass a run on: a link, a frame for another page, a file that works offline, and a picture.
import { savedReport, savePage } from "@/api/engine";
import type { LabDocument } from "@/api/lab";
import { Button } from "@/components/Button";
import { CopyButton } from "@/components/CopyButton";
import { download } from "@/components/download";
import { formatAddress, type ViewName } from "@/features/lab/address/address";
import { LAB_PATH } from "@/features/lab/address/paths";
import type { Lab } from "@/features/lab/experiment/useLab";
import { Menu, MenuItem } from "@/features/lab/Menu";
import { exportSvg } from "@/features/lab/story/exportSvg";
import { runTitlesOf } from "@/features/lab/story/rows";
import { TaskStatus } from "@/features/lab/tasks/TaskStatus";
import { useTask } from "@/features/lab/tasks/useTask";

export function Share({ lab, document }: { lab: Lab; document: LabDocument }) {
  const { place, story, title } = lab;
  const saving = useTask();
  const fileName = `raftly-${lab.incident?.name ?? "lab"}`;
  const link = async (view: ViewName) => new URL(await formatAddress({ ...place, view }, LAB_PATH), location.href).href;
  const frame = async () => {
    const attributes = { src: await link("embed"), title, width: "100%", height: "440" };
    return Object.assign(window.document.createElement("iframe"), attributes).outerHTML;
  };
  const save = () =>
    saving.start(
      "Saving",
      () => savePage(document),
      (page) => download(`${fileName}.html`, page),
    );
  const draw = () => story && download(`${fileName}.svg`, exportSvg(story, title, runTitlesOf(story, lab.protections)));
  return (
    <Menu title="Share">
      <ul className="flex flex-col gap-2.5 not-last:mb-2.5">
        {LAB_PATH !== undefined && (
          <MenuItem words="Includes your changes and the selected step.">
            <CopyButton text={() => link(place.view)}>Copy the link</CopyButton>
          </MenuItem>
        )}
        {LAB_PATH !== undefined && (
          <MenuItem words="HTML that shows the selected step in another page.">
            <CopyButton text={frame}>Copy an iframe</CopyButton>
          </MenuItem>
        )}
        {!savedReport && (
          <MenuItem words="One HTML file that runs experiments offline.">
            <Button onClick={save}>Save the page</Button>
          </MenuItem>
        )}
        <MenuItem words="All steps as one picture, for slides and papers.">
          <Button disabled={!story} onClick={draw}>
            Export as SVG
          </Button>
        </MenuItem>
      </ul>
      <TaskStatus task={saving} failure="The page cannot be saved" />
    </Menu>
  );
}
