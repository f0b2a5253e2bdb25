(l.state IN ('final', 'empty') OR l.doubt IS NOT DISTINCT FROM 'missed')
