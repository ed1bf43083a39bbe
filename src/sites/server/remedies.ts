/** How the user corrects a guess about the server. The words depend on whether flags or a file describe the cluster. */
export interface Remedies {
  /** The name under which the user gives the URL of the check. */
  readonly checkUrlName: string;
  readonly giveCheckUrl: string;
  readonly correctCheckUrl: string;
  readonly nameWorkload: string;
  readonly nameWorkloadAmong: (titles: string) => string;
  readonly confirmWorkload: string;
  readonly changeWorkload: string;
  /** Begins the advice for a server of a kind that cannot get the agent. */
  readonly giveUp: string;
  readonly nameContainerAmong: (names: string) => string;
  readonly confirmContainer: (name: string) => string;
}

export const FLAG_REMEDIES: Remedies = {
  checkUrlName: '--service-check-url',
  giveCheckUrl: 'add --service-check-url',
  correctCheckUrl: 'correct serviceCheckUrl in overrides.yaml',
  nameWorkload: 'add --name',
  nameWorkloadAmong: (titles) => `add --name with one of ${titles}`,
  confirmWorkload: 'confirm the choice with --name',
  changeWorkload: "delete the cluster's folder, and repeat with --name",
  giveUp: "delete the cluster's folder",
  nameContainerAmong: (names) => `add --container with one of ${names}`,
  confirmContainer: (name) => `confirm the choice with --container ${name}`,
};
