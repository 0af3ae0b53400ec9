// The state of the lab's page: the list of incidents, the open experiment, and the result of simulating it.
import { useEffect, useMemo, useState } from "react";
import { getIncidents, getProtections, savedDocument, savedReport } from "@/api/engine";
import { isSameDocument, type Incident, type LabDocument, type Protection } from "@/api/lab";
import { FREE } from "@/features/lab/address/address";
import { FIRST_INCIDENT } from "@/features/lab/address/paths";
import { useAddress, type EditHistory, type Navigation, type Place } from "@/features/lab/address/useAddress";
import { FREE_LAB, titleOf } from "@/features/lab/document";
import { useDraftStore, type DraftStore } from "@/features/lab/editor/drafts";
import { withTimers } from "@/features/lab/player/details";
import { useQuestions, type Asked } from "@/features/lab/story/questions";
import { useStory, type StoryState } from "@/features/lab/tasks/useStory";
import { messageOf } from "@/features/lab/tasks/useTask";

const DAMAGED_LINK =
  "This link is damaged. A mail or chat program may have cut it off. " +
  "Ask the sender for the whole link, or for the experiment as JSON.";

interface Catalogue {
  incidents: Incident[];
  protections: Protection[];
}

interface Opened {
  incident?: Incident | undefined;
  document?: LabDocument | undefined;
  // The reason why the page has nothing to show.
  problem?: string;
}

export interface Lab extends Catalogue, Opened, StoryState, EditHistory {
  place: Place;
  title: string;
  // The heading of the page: the headline of the incident, unless the user has written another title.
  heading: string;
  // Identifies the open incident or experiment. An edit changes it only by changing the fields `incident` or `swarm`.
  subject: string;
  questions: Asked[];
  // Whether the open experiment differs from the incident on which it is based.
  changed: boolean;
  drafts: DraftStore;
  navigation: Navigation;
}

async function loadCatalogue(): Promise<Catalogue> {
  if (savedReport) return { incidents: [], protections: [] };
  const [incidents, protections] = await Promise.all([getIncidents(), getProtections()]);
  return { incidents, protections };
}

function resolve(place: Place, { incidents }: Catalogue): Opened {
  if (place.damaged) return { problem: DAMAGED_LINK };
  const find = (wanted: string | undefined) => incidents.find(({ name }) => name === wanted);
  const document = place.document ?? (place.incident === FREE ? FREE_LAB : place.incident ? undefined : savedDocument);
  if (document) return { document, incident: find(document.experiment.incident) };
  const incident = find(place.incident ?? FIRST_INCIDENT);
  if (incident) return { incident, document: incident.document };
  return { problem: `There is no incident named “${place.incident}”. Choose one from the list of incidents.` };
}

// Returns undefined until the page has read its URL.
export function useLab(): Lab | undefined {
  const { place, ...address } = useAddress();
  const drafts = useDraftStore();
  const [catalogue, setCatalogue] = useState<Catalogue>();
  const [failure, setFailure] = useState<Opened>({});
  useEffect(() => {
    loadCatalogue().then(setCatalogue, (error) => setFailure({ problem: `The lab cannot start: ${messageOf(error)}` }));
  }, []);

  const opened = place && catalogue ? resolve(place, catalogue) : failure;
  const { incident, document } = opened;
  const subject = incident?.name ?? `${FREE} ${document?.experiment.swarm ?? ""}`;
  // A saved page keeps its document, which must match the result that the page has stored.
  const timed = useMemo(
    () => (document && incident && !savedDocument ? withTimers(document) : document),
    [document, incident],
  );
  const storyState = useStory(timed, subject);
  const questions = useQuestions(storyState.story);
  const title = document?.title || incident?.title || (document ? titleOf(document) : "");
  const changed = useMemo(
    () => incident !== undefined && !isSameDocument(incident.document, document),
    [incident, document],
  );
  const empty = { incidents: [], protections: [] };
  return (
    place && {
      ...(catalogue ?? empty),
      ...opened,
      ...storyState,
      ...address,
      place,
      title,
      heading: title === incident?.title ? incident.headline : title,
      subject,
      questions,
      changed,
      drafts,
    }
  );
}
