package dev.mainstay.cluster.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ExcerptTest {
  @Test
  void neverKeepsAPartOfAWord() {
    assertThat(Excerpt.of("bad key hunter2", 15)).isEqualTo("bad key hunter2");
    assertThat(Excerpt.of("bad key hunter2", 14)).isEqualTo("bad key ...");
    assertThat(Excerpt.of("bad key hunter2", 7)).isEqualTo("bad key ...");
    assertThat(Excerpt.of("hunter2", 6)).isEqualTo("...");
  }
}
