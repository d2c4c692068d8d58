/** Text with long names, such as `Node#1.log[2].term`, which may wrap before each dot. */
export function Breakable({ text }: { text: string }) {
  return (
    <>
      {text.split(/(?=\.\D)/).map((part) => (
        <>
          <wbr />
          {part}
        </>
      ))}
    </>
  );
}
