// Ends the process on a Node that cannot build the checkout. The built packages need less.
// The bounds are those of rolldown and vite.
const [major, minor] = process.versions.node.split('.').map(Number);
const canBuild = major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19);

if (!canBuild) {
  process.stderr.write(
    `Node ${process.versions.node} cannot build Konsul. Use Node 22.12 or newer, or Node 20 from 20.19 on.\n`,
  );
  process.exit(1);
}
