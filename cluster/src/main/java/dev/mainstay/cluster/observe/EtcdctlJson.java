package dev.mainstay.cluster.observe;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.mainstay.controller.api.GoJson;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * What etcdctl prints with {@code -w json}. IDs are unsigned 64-bit numbers, and a missing one is
 * 0.
 */
public final class EtcdctlJson {
  private EtcdctlJson() {}

  /** The output of {@code member list}. */
  public record MemberList(Header header, List<Member> members) {}

  /** A member has no name until it has started. */
  public record Member(
      @JsonProperty("ID") BigInteger id,
      String name,
      @JsonProperty("peerURLs") List<String> peerUrls,
      boolean isLearner) {}

  /** Identifies the member that responded. */
  public record Header(
      @JsonProperty("cluster_id") BigInteger cluster,
      @JsonProperty("member_id") BigInteger member,
      long revision) {}

  /** One entry in the output of {@code endpoint status}. */
  public record Endpoint(
      @JsonProperty("Endpoint") String url, @JsonProperty("Status") Status status) {}

  /** The state of one member. */
  public record Status(
      Header header,
      String version,
      long dbSize,
      long dbSizeInUse,
      BigInteger leader,
      long raftTerm,
      long raftIndex,
      long raftAppliedIndex,
      boolean isLearner,
      List<String> errors) {
    public boolean hasLeader() {
      return leader.signum() != 0;
    }

    public boolean isFull() {
      return errors.stream().anyMatch(error -> error.contains("NOSPACE"));
    }
  }

  /**
   * Empty if the text is blank or truncated. etcdctl prints {@code null} if no endpoint responds.
   */
  public static Optional<List<Endpoint>> endpoints(String text) {
    return GoJson.tryRead(text.strip().equals("null") ? "[]" : text, Endpoint[].class)
        .map(List::of);
  }
}
