import { render } from 'preact';
// Before the styles of single views.
import './page.css';
import { App } from './app.tsx';

const place = document.getElementById('page');
if (place) render(<App />, place);
