import { useState } from "react";
import { NumberField } from "@/components/NumberField";
import { validateNumber } from "@/components/number";
import { useDispatch, useSelector } from "@/state/hooks";
import { AUTO_HEAL_MS } from "@/state/preferences";

const SECONDS = { min: AUTO_HEAL_MS.min / 1000, max: AUTO_HEAL_MS.max / 1000 };

// The field for the delay after which faults are healed automatically. A valid number is saved immediately, because
// this setting is stored in the browser and not sent to the nodes.
export function AutoHealField({ onFocus }: { onFocus(): void }) {
  const dispatch = useDispatch();
  const seconds = useSelector((state) => state.preferences.autoHealMs / 1000);
  // `before` is the delay from before the user began to type. An invalid "60" restores it, and does not leave "6".
  const [edit, setEdit] = useState<{ text: string; before: number }>();

  const change = (text: string) => {
    const before = edit?.before ?? seconds;
    setEdit({ text, before });
    const chosen = validateNumber(text, SECONDS) ? before : Number(text);
    dispatch({ type: "preferences", change: { autoHealMs: chosen * 1000 } });
  };

  return (
    <div onBlur={() => setEdit(undefined)}>
      <NumberField
        {...SECONDS}
        label="Auto-heal delay"
        unit="s"
        text={edit?.text ?? String(seconds)}
        onChange={change}
        onFocus={onFocus}
      />
    </div>
  );
}
