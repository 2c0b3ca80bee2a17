<p class="while-waiting wide notice busy" role="status">Contacting the hosts. This can take a minute.</p>
