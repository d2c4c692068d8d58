/** Style sheets are imported for their effect: esbuild collects them into one file per bundle. */
declare module "*.css";
