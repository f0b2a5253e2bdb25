registry: upstream.example
greeting: from-chart
