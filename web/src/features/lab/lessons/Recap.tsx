// The last screen of a lesson: what to remember, and the words that the lesson has introduced.
import type { Lesson } from "@/api/lessons";
import { RichText } from "@/features/lab/story/RichText";

export function Words({ words }: { words: Lesson["words"] }) {
  return (
    <dl className="flex flex-col gap-2">
      {Object.entries(words).map(([word, meaning]) => (
        <div key={word}>
          <dt className="font-bold">{word}</dt>
          <dd>
            <RichText text={meaning} />
          </dd>
        </div>
      ))}
    </dl>
  );
}

export function Recap({ lesson: { recap, words } }: { lesson: Lesson }) {
  return (
    <div className="appears mx-auto grid max-w-[64rem] gap-x-12 gap-y-6 px-4 py-6 text-base leading-relaxed wide:grid-cols-[3fr_2fr] wide:px-8">
      <div>
        <h2 className="mb-4 text-2xl font-bold">What you have learned</h2>
        <ul className="flex flex-col gap-3 wide:text-lg">
          {recap.map((sentence) => (
            <li key={sentence} className="rounded-xl bg-healthy-tint px-4 py-3">
              <RichText text={sentence} />
            </li>
          ))}
        </ul>
      </div>
      <div className="text-[0.9375rem]">
        <h2 className="mb-4 text-2xl font-bold">New words</h2>
        <Words words={words} />
      </div>
    </div>
  );
}
