package dev.mainstay.model.provider;

import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SshSpec;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A number of equal nodes. Each is named after the group, followed by a number.
 *
 * @param template has the name of the group, and no address
 * @param count the number of nodes; the minimum if the group is scaled
 * @param max the highest number of nodes
 */
public record NodeGroup(NodeSpec template, int count, int max) {
  private static final String SERVER_ID = "mainstay.dev/server-id";
  private static final String NUMBER = "[1-9][0-9]{0,5}";
  private static final Pattern MEMBER = Pattern.compile("(.*\\D)(" + NUMBER + ")");

  /** Whether autopilot chooses the number of its nodes. */
  public boolean isScaled() {
    return max > count;
  }

  public boolean allows(long size) {
    return size >= count && size <= max;
  }

  /** The same group with room for {@code size} nodes. */
  public NodeGroup holding(int size) {
    return size <= max ? this : new NodeGroup(template, isScaled() ? count : size, size);
  }

  public NodeGroup with(SshSpec login) {
    return new NodeGroup(template.at(template.address(), login), count, max);
  }

  public String name() {
    return template.name().value();
  }

  public NodeName nodeName(int number) {
    return new NodeName(name() + number);
  }

  /** A POSIX extended regular expression for the names of its nodes. */
  public String nodeNamePattern() {
    return name() + NUMBER;
  }

  /** The number of {@code node}; 0 if it does not belong to this group. */
  public int numberOf(NodeName node) {
    Matcher parts = MEMBER.matcher(node.value());
    return parts.matches() && parts.group(1).equals(name()) ? Integer.parseInt(parts.group(2)) : 0;
  }

  public boolean has(NodeName node) {
    return numberOf(node) > 0;
  }

  /** A node of this group whose server is not known. */
  public NodeSpec node(NodeName name) {
    return node(name, "");
  }

  /** The ID of the server of {@code node} at its provider; empty if that is not known. */
  public static String serverId(NodeSpec node) {
    return node.marks().annotations().getOrDefault(SERVER_ID, "");
  }

  private static NodeMarks marks(String serverId) {
    return serverId.isEmpty()
        ? NodeMarks.NONE
        : new NodeMarks(Map.of(), Map.of(SERVER_ID, serverId), Optional.empty());
  }

  /** A node of this group on the server with that ID, but without its address. */
  public NodeSpec node(NodeName name, String serverId) {
    return template.withName(name).with(template.marks().overriddenBy(marks(serverId)));
  }
}
