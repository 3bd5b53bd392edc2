// Ends the process on a Node that is too old, before npm installs packages that do not fit it.
if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(
    `Konsul needs Node 26 or newer, but this is Node ${process.versions.node}.\n`,
  );
  process.exit(1);
}
