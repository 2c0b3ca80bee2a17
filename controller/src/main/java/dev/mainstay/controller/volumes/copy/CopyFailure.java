package dev.mainstay.controller.volumes.copy;

/** There is no consistent copy. The message is a clause. */
public final class CopyFailure extends IllegalStateException {
  private final Obstacle obstacle;

  public CopyFailure(Obstacle obstacle, String message) {
    super(message);
    this.obstacle = obstacle;
  }

  public Obstacle obstacle() {
    return obstacle;
  }
}
