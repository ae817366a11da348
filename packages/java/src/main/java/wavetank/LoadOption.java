package wavetank;

/** Changes how {@link WavetankCluster#load} loads a file. */
public enum LoadOption {
  /** The newest record gets the present time, and the others move with it. */
  SHIFT_TIMESTAMPS,
  /** Existing topics of the file are deleted first. */
  REPLACE
}
